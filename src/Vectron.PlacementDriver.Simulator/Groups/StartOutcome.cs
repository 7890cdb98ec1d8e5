namespace Vectron.PlacementDriver.Simulator.Groups;

/// <summary>The result of starting a replica.</summary>
internal enum StartOutcome
{
    /// <summary>The replica is running, either as a member or waiting to be added.</summary>
    Running,

    /// <summary>Refused permanently, because the group was bootstrapped with different members.</summary>
    DifferentInitialMembers,

    /// <summary>Refused, because the worker is not one of the initial members.</summary>
    NotAnInitialMember,

    /// <summary>
    /// Refused, because the replica has already taken part in this group and then lost its data. If it were
    /// bootstrapped again, it could vote twice.
    /// </summary>
    AlreadyBootstrapped,
}
