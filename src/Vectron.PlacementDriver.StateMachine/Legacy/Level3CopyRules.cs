using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.StateMachine.Legacy;

/// <summary>
/// The rules for copies at feature levels 2 and 3, where they differ from those of level 4. Never change them.
/// </summary>
/// <remarks>These levels record neither proven copies nor newcomers, and trust every search-only copy.</remarks>
internal partial class Level3CopyRules : Level4CopyRules
{
    public override ImmutableArray<ulong>? SearchCopiesOfSuccessor => null;

    // A count of 0 is believed.
    public override long? GetVectorCount(Worker worker, Shard shard) => worker.CountVectors(shard.Id);

    public override Shard WithUnprovenCopy(PlacementDraft draft, Shard shard, ulong workerId, bool isNewcomer) => shard;

    public override Shard WithOriginalMembers(Shard shard, ImmutableArray<ulong> originalIds) =>
        shard with { CompleteCopies = originalIds };

    public override bool DependsOnReplicas(Worker worker) => false;

    public override bool CanSearchCopyBeComplete(IPlacementState state, Shard shard, Worker worker) => true;

    public override void ApplyHeartbeatToSearchCopies(PlacementDraft draft, Worker sender)
    {
    }

    public override void ApplyRestartToSearchCopies(PlacementDraft draft, Worker worker)
    {
    }
}
