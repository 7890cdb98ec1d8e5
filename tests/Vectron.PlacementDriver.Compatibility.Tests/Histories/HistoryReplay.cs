using System.Buffers;
using System.Text;
using Vectron.PlacementDriver.StateMachine;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>Applies a history to a state machine, entry by entry.</summary>
internal sealed class HistoryReplay
{
    private static readonly string[] EmptyState = StateLines.Of(PlacementSnapshot.Empty);

    private readonly PlacementStateMachine stateMachine = new();
    private readonly ArrayBufferWriter<byte> outcomes = new();

    /// <summary>The state after the entries applied so far.</summary>
    public PlacementSnapshot State => stateMachine.Current;

    /// <summary>The last result of <see cref="TakeSample"/>. Initially, it holds the lines of the empty state.</summary>
    public string[] LastSample { get; private set; } = EmptyState;

    /// <summary>The state hash that nodes compare.</summary>
    public string Hash => StateHash.Of(stateMachine.Current).Hash;

    /// <summary>Applies an entry and returns its outcomes as JSON.</summary>
    public string Apply(long index, RecordedEntry entry)
    {
        outcomes.ResetWrittenCount();
        CommandBatchCodec.WriteOutcomes(stateMachine.Apply(entry.Batch, index), State.FeatureLevel, outcomes);
        return Encoding.UTF8.GetString(outcomes.WrittenSpan);
    }

    /// <summary>Serializes the current state as a snapshot. Stores the snapshot's lines and returns them.</summary>
    public string[] TakeSample() => LastSample = StateLines.Of(stateMachine.Current);
}
