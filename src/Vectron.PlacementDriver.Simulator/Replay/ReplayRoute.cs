namespace Vectron.PlacementDriver.Simulator.Replay;

/// <summary>Which node a recorded call goes to.</summary>
internal enum ReplayRoute
{
    /// <summary>Use one address until it fails, starting with the first. Workers and gateways do this.</summary>
    First,

    /// <summary>Use the next address for each call.</summary>
    RoundRobin,

    /// <summary>Use the next address for each write, and send each read to every address.</summary>
    Each,
}
