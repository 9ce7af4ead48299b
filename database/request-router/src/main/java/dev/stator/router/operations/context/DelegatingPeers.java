package dev.stator.router.operations.context;

import java.util.List;

/** The same peers, which a subclass calls in its own way. */
public abstract class DelegatingPeers implements Peers {
    private final Peers peers;

    protected DelegatingPeers(Peers peers) {
        this.peers = peers;
    }

    @Override
    public List<String> regionsOf(String accountId) {
        return peers.regionsOf(accountId);
    }

    @Override
    public String site() {
        return peers.site();
    }

    @Override
    public void noteDuplicate(String region) {
        peers.noteDuplicate(region);
    }
}
