package dev.stator.tools.transfer;

import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;

/** A server, who calls it, and how long it is waited for. */
record Server(ClientLoop loop, Endpoint endpoint, Credentials credentials, Patience patience) {
    Server(ClientLoop loop, Endpoint endpoint, Credentials credentials) {
        this(loop, endpoint, credentials, new Patience(System::nanoTime));
    }

    /** Returns a client for one thread. */
    PatientClient client() {
        return new PatientClient(this);
    }
}
