using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Rejects former members of the shard's Raft group. Also rejects a worker with the Raft address of another of the
/// shard's hosts, unless that host is retired and this move replaces it. Early feature levels make no such exception.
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
    public CodedMessage Explain(in PlacementRequest request) => FindObjection(request) is { } objection
        ? objection.With(request.Worker.Id, request.Worker.RaftAddress, request.Shard!.Id)
        : MessageCode.DeciderNeverMember.With(request.Worker.Id, request.Shard!.Id);

    private static MessageCode? FindObjection(in PlacementRequest request)
    {
        // At early levels a group never reuses an address: a worker at a known address counts as a former member.
        var identifiesMembersByAddress = request.Context.State.FeatureLevel < FeatureLevels.FormerMembersById;
        if (IsFormerMember(request, alsoByAddress: identifiesMembersByAddress))
        {
            return MessageCode.DeciderFormerMember;
        }

        if (identifiesMembersByAddress)
        {
            return HasAddressOfOtherHost(request, ignoresRetiredSource: false) ? MessageCode.DeciderFormerMember : null;
        }

        // Suppose that worker 3 loses its disk, is retired, and comes back at its old address as worker 7. While the
        // shard still lists worker 3, worker 7 may join only in the move that replaces worker 3.
        return HasAddressOfOtherHost(request, ignoresRetiredSource: true) ? MessageCode.DeciderAddressInUse : null;
    }

    private static bool IsFormerMember(in PlacementRequest request, bool alsoByAddress)
    {
        foreach (var formerHost in request.Shard!.FormerHosts)
        {
            var isSameWorker = formerHost.WorkerId == request.Worker.Id
                || (alsoByAddress && formerHost.RaftAddress == request.Worker.RaftAddress);
            if (formerHost.WasMember && isSameWorker)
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
