using System.Buffers;
using System.Text;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Domain.Serialization;

namespace Vectron.PlacementDriver.Compatibility.Tests.Histories;

/// <summary>Applies a history to a state machine, entry by entry.</summary>
internal sealed class HistoryReplay
{
    private readonly PlacementStateMachine stateMachine = new();

    /// <summary>The state after the entries applied so far.</summary>
    public PlacementSnapshot State => stateMachine.Current;

    /// <summary>The last result of <see cref="TakeSample"/>. Initially, it holds the lines of the empty state.</summary>
    public string[] LastSample { get; private set; } = StateLines.Of(PlacementSnapshot.Empty);

    /// <summary>The state hash that nodes compare.</summary>
    public string Hash => StateHash.Of(stateMachine.Current).Hash;

    /// <summary>Applies an entry and returns its outcomes as JSON.</summary>
    public string Apply(long index, string entry)
    {
        var batch = CommandBatchCodec.Read(new ReadOnlySequence<byte>(Encoding.UTF8.GetBytes(entry)));
        var outcomes = new ArrayBufferWriter<byte>();
        CommandBatchCodec.WriteOutcomes(stateMachine.Apply(batch, index), stateMachine.Current.FeatureLevel, outcomes);
        return Encoding.UTF8.GetString(outcomes.WrittenSpan);
    }

    /// <summary>Serializes the current state as a snapshot. Stores the snapshot's lines and returns them.</summary>
    public string[] TakeSample() => LastSample = StateLines.Of(stateMachine.Current);
}
