using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Serialization;

/// <summary>
/// The hash that nodes compare to find out whether their states are equal. Two hashes can be compared only if they
/// have the same <see cref="Version"/>.
/// </summary>
/// <param name="Version">
/// What the hash covers: 1 for the whole snapshot, 2 for everything except the histories and messages.
/// </param>
/// <param name="Hash">SHA-256, lower-case hex.</param>
public readonly record struct StateHash(int Version, string Hash)
{
    /// <summary>The hash version used at feature level 1. It covers every byte of the snapshot.</summary>
    public const int WholeSnapshotVersion = 1;

    /// <summary>
    /// The hash version for feature level 2 and above. It leaves out the history, the settings history and all
    /// messages.
    /// </summary>
    /// <remarks>
    /// Nodes with equal hashes can still decide differently later, because some decisions read what is left out:
    /// <list type="bullet">
    /// <item><c>ObsoleteMoves</c> and <c>ShardMove</c> read the message that says why a move began.</item>
    /// <item><c>AbandonRestore</c> reads the message that says why the cluster is frozen.</item>
    /// <item><c>ConfirmCopies</c>, <c>RecordScrub</c> and <c>Level3Copies</c> read the history.</item>
    /// <item><c>PauseScheduling</c> compares the operator's comment with the stored comment.</item>
    /// </list>
    /// <c>DecidingCodeTests</c> fails if a message code that a decision reads is changed.
    /// </remarks>
    public const int WithoutMessagesVersion = 2;

    /// <summary>Hashes a state with the hash version that all nodes of its cluster use.</summary>
    public static StateHash Of(PlacementSnapshot state) => state.FeatureLevel < Level2.CodedMessages
        ? new StateHash(WholeSnapshotVersion, SnapshotCodec.ComputeHash(state))
        : new StateHash(WithoutMessagesVersion, SnapshotCodec.ComputeHashWithoutMessages(state));
}
