using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;
using Vectron.PlacementDriver.StateMachine.Workers.Heartbeats;
using Vectron.PlacementDriver.StateMachine.Workers.Replicas;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>The rules for copies at feature level 1, which trusts every copy. Never change them.</summary>
internal sealed class Level1CopyRules : Level3CopyRules
{
    public override bool IsProofRequired(IPlacementState state) => false;

    public override Shard WithOriginalMembers(Shard shard, ImmutableArray<ulong> originalIds) => shard;

    public override ImmutableArray<ReplicaIndex>? GetIndexesToStore(ImmutableArray<ReplicaIndex>? indexes) => null;

    public override void ApplyHeartbeat(PlacementDraft draft, Worker before, RecordHeartbeat heartbeat)
    {
    }

    public override bool? WillGetAllVectors(IPlacementState state, Shard shard, ulong targetId) => null;

    public override ShardMove WithoutRollBack(ShardMove repair) => repair;

    public override ulong FindSearchCopySource(IPlacementState state, Shard shard) => shard.LeaderId;
}
