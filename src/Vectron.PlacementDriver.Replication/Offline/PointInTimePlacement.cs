using Vectron.PlacementDriver.Replication.Proposals;
using Vectron.PlacementDriver.Replication.Raft;
using Vectron.PlacementDriver.StateMachine.Commands;
using Vectron.PlacementDriver.StateMachine.Serialization;
using Vectron.PlacementDriver.StateMachine.State;

namespace Vectron.PlacementDriver.Replication.Offline;

/// <summary>Builds the placement state from log entries up to an index, and ignores later entries.</summary>
internal sealed class PointInTimePlacement(long lastIndex, Action<long, CommandBatch>? onEntryApplied) : IReplicatedState
{
    private readonly ReplicatedPlacement placement = new();

    public PlacementSnapshot Current => placement.Current;

    public int FeatureLevel => placement.FeatureLevel;

    public void Apply(in AppliedEntry entry)
    {
        if (entry.Index <= lastIndex)
        {
            placement.Apply(entry);
            onEntryApplied?.Invoke(entry.Index, CommandBatchCodec.Read(entry.Payload));
        }
    }

    public ICapturedState Capture() => placement.Capture();

    public void Restore(Stream snapshot, long index, long term, Action? verifySnapshot = null) =>
        placement.Restore(snapshot, index, term, verifySnapshot);
}
