using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Diagnostics;

/// <summary>The names of Raft roles in responses and metrics.</summary>
internal static class RoleName
{
    /// <summary>Returns the role's name in lower case.</summary>
    public static string Of(RaftRole role) => role switch
    {
        RaftRole.Leader => "leader",
        RaftRole.Follower => "follower",
        RaftRole.Candidate => "candidate",
        _ => "stopped",
    };
}
