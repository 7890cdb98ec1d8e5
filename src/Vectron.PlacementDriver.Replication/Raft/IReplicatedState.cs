namespace Vectron.PlacementDriver.Replication.Raft;

/// <summary>
/// The state to which committed entries are applied. <see cref="Apply"/>, <see cref="Capture"/> and
/// <see cref="Restore"/> are never called concurrently.
/// </summary>
internal interface IReplicatedState
{
    /// <summary>The feature level that the cluster had at the last applied entry.</summary>
    int FeatureLevel { get; }

    /// <summary>
    /// Applies one committed entry. This method must accept every entry and give the same result on every node. If it
    /// throws, that is a bug, and the process ends.
    /// </summary>
    void Apply(in AppliedEntry entry);

    /// <summary>
    /// Captures the current state quickly, typically by taking a reference. The captured state is written later, while
    /// further entries are applied.
    /// </summary>
    ICapturedState Capture();

    /// <summary>Replaces the state with the content of a snapshot.</summary>
    /// <param name="snapshot">The data that <see cref="ICapturedState.WriteTo"/> wrote.</param>
    /// <param name="index">The index of the last entry that the snapshot contains.</param>
    /// <param name="term">That entry's term.</param>
    /// <param name="verifySnapshot">
    /// Throws if the snapshot is damaged. Call it after reading and before changing the state. Null if the snapshot is
    /// already verified.
    /// </param>
    /// <exception cref="InvalidDataException">The snapshot cannot be read, for instance because its version is newer.</exception>
    void Restore(Stream snapshot, long index, long term, Action? verifySnapshot = null);
}
