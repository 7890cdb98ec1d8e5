using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>
/// Rejects former members of the shard's Raft group, and workers that have the same address as a current member.
/// </summary>
/// <remarks>
/// Below <see cref="FeatureLevels.FormerMembersById"/>, members are identified by address as well as by id: a worker
/// at the address of a former member counts as that member.
/// </remarks>
internal sealed class FormerMemberDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "former-member";

    /// <inheritdoc/>
    public CodedMessage ShortReason { get; } = MessageCode.WorkersFormerMembers.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementRequest request) =>
        WasMember(request) || IsAddressInUse(request) ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementRequest request)
    {
        if (Evaluate(request) == Verdict.Yes)
        {
            return MessageCode.DeciderNeverMember.With(request.Worker.Id, request.Shard!.Id);
        }

        // At feature levels that also identify members by address, both causes of rejection share one message.
        var countsAsFormerMember = WasMember(request) || IdentifiesMembersByAddress(request);
        var code = countsAsFormerMember ? MessageCode.DeciderFormerMember : MessageCode.DeciderAddressInUse;
        return code.With(request.Worker.Id, request.Worker.RaftAddress, request.Shard!.Id);
    }

    private static bool WasMember(in PlacementRequest request)
    {
        var worker = request.Worker;
        var comparesAddresses = IdentifiesMembersByAddress(request);
        foreach (var formerHost in request.Shard!.FormerHosts)
        {
            if (!formerHost.WasMember)
            {
                continue;
            }

            var matchesByAddress = comparesAddresses && formerHost.RaftAddress == worker.RaftAddress;
            if (formerHost.WorkerId == worker.Id || matchesByAddress)
            {
                return true;
            }
        }

        return false;
    }

    // Whether another host of the shard has the worker's address. For example, worker 3 loses its disk, is retired,
    // and comes back at its old address with the new id 7.
    private static bool IsAddressInUse(in PlacementRequest request)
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

            var replacesRetiredHost = hostId == request.SourceId && host.IsRetired;
            var mayReuseAddress = replacesRetiredHost && !IdentifiesMembersByAddress(request);
            if (!mayReuseAddress)
            {
                return true;
            }
        }

        return false;
    }

    private static bool IdentifiesMembersByAddress(in PlacementRequest request) =>
        request.Context.State.FeatureLevel < FeatureLevels.FormerMembersById;
}
