namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>
/// Identifies a listener, and so determines which endpoints can be called. Each connection stores the kind of its
/// listener in its ASP.NET Core feature collection.
/// </summary>
internal enum ListenerKind
{
    /// <summary><c>-grpc-addr</c>: workers, gateways, operators.</summary>
    Clients,

    /// <summary><c>-raft-addr</c>: the other nodes.</summary>
    Peers,

    /// <summary><c>-http-addr</c>: health, metrics, diagnostics.</summary>
    Http,
}
