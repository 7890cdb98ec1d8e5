using Vectron.PlacementDriver.Domain.Messages;
using Vectron.PlacementDriver.Domain.Upgrades;

namespace Vectron.PlacementDriver.Domain.Placement.Deciders;

/// <summary>Rejects former members of a group, and workers at the address of a current member.</summary>
internal sealed class FormerMemberDecider : IDecider
{
    /// <inheritdoc/>
    public string Name => "former-member";

    /// <inheritdoc/>
    public CodedMessage Short { get; } = MessageCode.WorkersFormerMembers.With();

    /// <inheritdoc/>
    public Verdict Evaluate(in PlacementQuestion question) =>
        WasMember(question) || IsAddressInUse(question) ? Verdict.No : Verdict.Yes;

    /// <inheritdoc/>
    public CodedMessage Explain(in PlacementQuestion question) =>
        Evaluate(question) == Verdict.Yes
            ? MessageCode.DeciderNeverMember.With(question.Worker.Id, question.Shard!.Id)
            : (WasMember(question) || !MatchesByIdOnly(question) ? MessageCode.DeciderFormerMember : MessageCode.DeciderAddressInUse)
                .With(question.Worker.Id, question.Worker.RaftAddress, question.Shard!.Id);

    private static bool WasMember(in PlacementQuestion question)
    {
        var worker = question.Worker;
        var matchesByIdOnly = MatchesByIdOnly(question);
        foreach (var former in question.Shard!.FormerHosts)
        {
            if (former.WasMember && (former.WorkerId == worker.Id || (!matchesByIdOnly && former.RaftAddress == worker.RaftAddress)))
            {
                return true;
            }
        }

        return false;
    }

    // A worker may have taken over the address of a member whose disk was lost. That member must leave first.
    private static bool IsAddressInUse(in PlacementQuestion question)
    {
        foreach (var host in question.Shard!.Hosts)
        {
            if (host != question.Worker.Id
                && question.Context.State.FindWorker(host) is { } other
                && other.RaftAddress == question.Worker.RaftAddress
                && !(MatchesByIdOnly(question) && host == question.SourceId && other.IsRetired))
            {
                return true;
            }
        }

        return false;
    }

    private static bool MatchesByIdOnly(in PlacementQuestion question) =>
        question.Context.State.FeatureLevel >= FeatureLevels.FormerMembersById;
}
