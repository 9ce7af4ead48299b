package dev.stator.router.operations.context;

import java.util.List;

/** Delegates all methods except {@code call}, which a subclass implements. */
public abstract class DelegatingRegions implements RemoteRegions {
    private final RemoteRegions delegate;

    protected DelegatingRegions(RemoteRegions delegate) {
        this.delegate = delegate;
    }

    @Override
    public List<String> regionsOf(String accountId) {
        return delegate.regionsOf(accountId);
    }

    @Override
    public String site() {
        return delegate.site();
    }

    @Override
    public void noteDuplicate(String region) {
        delegate.noteDuplicate(region);
    }
}
