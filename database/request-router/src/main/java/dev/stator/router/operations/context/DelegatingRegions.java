package dev.stator.router.operations.context;

import java.util.List;

/** The same peers, which a subclass calls in its own way. */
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
