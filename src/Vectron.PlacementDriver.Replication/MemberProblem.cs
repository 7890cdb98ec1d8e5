namespace Vectron.PlacementDriver.Replication;

/// <summary>Why a member's status is unavailable.</summary>
public enum MemberProblem
{
    /// <summary>The member answered.</summary>
    None,

    /// <summary>The member cannot be reached, or did not answer in time.</summary>
    Silent,

    /// <summary>The member's data directory is not the one that it had when it joined the cluster.</summary>
    OtherDirectory,

    /// <summary>The member's certificate was not accepted.</summary>
    Certificate,

    /// <summary>The member has lost its data directory, and has founded an empty cluster of its own.</summary>
    SecondCluster,
}
