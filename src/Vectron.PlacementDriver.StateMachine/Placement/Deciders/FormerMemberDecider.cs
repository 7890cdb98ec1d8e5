using Vectron.PlacementDriver.StateMachine.Messages;
using Vectron.PlacementDriver.StateMachine.Moves;
using Vectron.PlacementDriver.StateMachine.Upgrades;

namespace Vectron.PlacementDriver.StateMachine.Placement.Deciders;

/// <summary>
/// Rejects former members of the shard's Raft group, unless they can return (<see cref="ReturnRule"/>). Also rejects a
/// worker with the Raft address of another of the shard's hosts, unless that host is retired and this move replaces it.
/// Early feature levels make no such exception.
/// </summary>
internal sealed class FormerMemberDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "former-member";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersFormerMembers.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) => FindObjection(request) is null ? Verdict.Yes : Verdict.No;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        var (worker, shard) = (request.Worker, request.Shard!);
        if (FindObjection(request) is { } objection)
        {
            return objection.With(worker.Id, worker.RaftAddress, shard.Id);
        }

        var code = shard.IsRemovedMember(worker.Id) ? MessageCode.DeciderMayReturn : MessageCode.DeciderNeverMember;
        return code.With(worker.Id, shard.Id);
    }

    private static MessageCode? FindObjection(in PlacementRequest request)
    {
        // At early levels a group never reuses an address: a worker at a known address counts as a former member.
        var identifiesMembersByAddress = request.Context.State.FeatureLevel < Level2.FormerMembersById;
        if (ReturnRule.IsBarred(request.Context.State, request.Shard!, request.Worker))
        {
            return MessageCode.DeciderFormerMember;
        }

        if (identifiesMembersByAddress)
        {
            var isAddressUsed =
                HasAddressOfFormerMember(request) || HasAddressOfOtherHost(request, ignoresRetiredSource: false);
            return isAddressUsed ? MessageCode.DeciderFormerMember : null;
        }

        // Suppose that worker 3 loses its disk, is retired, and comes back at its old address as worker 7. While the
        // shard still lists worker 3, worker 7 may join only in the move that replaces worker 3.
        return HasAddressOfOtherHost(request, ignoresRetiredSource: true) ? MessageCode.DeciderAddressInUse : null;
    }

    private static bool HasAddressOfFormerMember(in PlacementRequest request)
    {
        foreach (var formerHost in request.Shard!.FormerHosts)
        {
            if (formerHost.WasMember && formerHost.RaftAddress == request.Worker.RaftAddress)
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasAddressOfOtherHost(in PlacementRequest request, bool ignoresRetiredSource)
    {
        foreach (var hostId in request.Shard!.Hosts)
        {
            if (hostId == request.Worker.Id)
            {
                continue;
            }

            var host = request.Context.State.FindWorker(hostId);
            if (host is null || host.RaftAddress != request.Worker.RaftAddress)
            {
                continue;
            }

            var isIgnored = ignoresRetiredSource && hostId == request.SourceId && host.IsRetired;
            if (!isIgnored)
            {
                return true;
            }
        }

        return false;
    }
}
