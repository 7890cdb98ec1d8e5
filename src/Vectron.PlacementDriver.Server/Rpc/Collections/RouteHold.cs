namespace Vectron.PlacementDriver.Server.Rpc.Collections;

/// <summary>Why the routes of a new collection are held back.</summary>
internal enum RouteHold
{
    /// <summary>The routes are not held back.</summary>
    None,

    /// <summary>Workers are starting the shards, so writes would fail.</summary>
    Starting,

    /// <summary>Workers still run a deleted collection of the same name, so searches would find its vectors.</summary>
    DeletedShards,
}
