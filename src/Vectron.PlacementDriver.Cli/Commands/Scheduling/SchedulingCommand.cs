using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>scheduling</c>: pauses and resumes automatic moves. <c>freeze</c>: stops all changes.</summary>
internal static class SchedulingCommand
{
    /// <summary>Builds the <c>scheduling</c> command and its subcommands.</summary>
    public static Command Build() => new Command("scheduling", "Shows, pauses or resumes automatic scheduling") { BuildPause(), BuildResume() }
        .WithReport(async (session, cancellationToken) => SchedulingReport.Of(await FetchSchedulingAsync(session, cancellationToken)));

    /// <summary>Builds the <c>freeze</c> command and its subcommands.</summary>
    public static Command BuildFreeze() => new("freeze", "Controls the freeze that protects workers from an outdated state") { BuildFreezeDeclare(), BuildFreezeLeave() };

    private static Command BuildPause()
    {
        var (kind, reason) = (CreateKindArgument(), CreateReasonOption());
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                PauseScheduling = new PauseSchedulingRequest { Kind = session.GetRequired(kind), Reason = session.Get(reason) ?? "" },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.PauseSchedulingAsync(change.PauseScheduling, null, cancellationToken);
                return new ChangeCommand.Result($"{change.PauseScheduling.Kind} is paused");
            },
        }.AttachTo(new Command("pause", "Pauses one kind of move; moves already in progress continue") { kind, reason });
    }

    private static Command BuildResume()
    {
        var kind = CreateKindArgument("all");
        return new ChangeCommand
        {
            BuildRequests = async (session, cancellationToken) =>
            {
                var requestedKind = session.GetRequired(kind);
                var kinds = requestedKind == "all"
                    ? (await FetchSchedulingAsync(session, cancellationToken)).Pauses.Select(pause => pause.Kind)
                    : [requestedKind];
                return [.. kinds.Select(kindName => new DryRunRequest { ResumeScheduling = new ResumeSchedulingRequest { Kind = kindName } })];
            },
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.ResumeSchedulingAsync(change.ResumeScheduling, null, cancellationToken);
                return new ChangeCommand.Result($"{change.ResumeScheduling.Kind} is resumed");
            },
            NoChangeMessage = "nothing was paused",
        }.AttachTo(new Command("resume", "Resumes one kind of move, or all kinds") { kind });
    }

    private static Command BuildFreezeDeclare()
    {
        var reason = CreateReasonOption();
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                DeclareRestore = new DeclareRestoreRequest { Reason = session.Get(reason) ?? "" },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.DeclareRestoreAsync(change.DeclareRestore, null, cancellationToken);
                return new ChangeCommand.Result("the cluster is frozen");
            },
        }.AttachTo(new Command("declare", "Declares that this driver was restored from a backup: workers get empty assignment lists until the freeze ends") { reason });
    }

    private static Command BuildFreezeLeave()
    {
        var force = new Option<bool>("--force") { Description = "End the freeze even if safety checks fail; data held only by lost or unknown members may be deleted" };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest { LeaveFreeze = new LeaveFreezeRequest { Force = session.Get(force) } }),
            DescribeIrreversibleEffects = (session, cancellationToken) => DescribeConsequencesAsync(session, session.Get(force), cancellationToken),
            GetDryRunNotes = async (session, cancellationToken) =>
                await DescribeConsequencesAsync(session, session.Get(force), cancellationToken) is { } consequences ? [consequences] : [],
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.LeaveFreezeAsync(change.LeaveFreeze, null, cancellationToken);
                return new ChangeCommand.Result("the cluster is no longer frozen");
            },
        }.AttachTo(new Command("leave", "Ends a freeze; new ids and epochs start above the highest values that workers have reported") { force });
    }

    private static async Task<GetSchedulingResponse> FetchSchedulingAsync(Session session, CancellationToken cancellationToken) =>
        (await session.Admin.GetSchedulingAsync(new GetSchedulingRequest(), null, cancellationToken)).Value;

    // Returns null if the driver will refuse the request anyway, so that the operator is not asked to confirm.
    private static async Task<string?> DescribeConsequencesAsync(
        Session session, bool isForced, CancellationToken cancellationToken)
    {
        var freeze = (await FetchSchedulingAsync(session, cancellationToken)).Freeze;
        if (freeze is null)
        {
            return null;
        }

        var mayLeave = freeze.Obstacles.Count == 0 || isForced;
        return mayLeave ? DescribeConsequences(freeze) : null;
    }

    private static string DescribeConsequences(ClusterFreeze freeze)
    {
        var dataLossText = freeze.Obstacles.Count == 0
            ? ""
            : $" Data held only by lost or unknown members may be deleted: {string.Join("; ", freeze.Obstacles)}.";
        var adoptedMembersText = freeze.DivergingShardIds.Count == 0
            ? ""
            : $" Number of shards that will adopt the member list reported by their leader: {freeze.DivergingShardIds.Count}.";
        return $"Workers will follow their assignment lists again, and delete the shards that are not listed.{adoptedMembersText}{dataLossText}";
    }

    // This list is used only for help and shell completion. The driver decides which kinds exist.
    private static Argument<string> CreateKindArgument(params string[] extraKinds)
    {
        string[] kinds = ["repair", "drain", "rebalance", "leader-balance", "split", "merge", .. extraKinds];
        var kind = new Argument<string>("kind") { Description = $"{string.Join(", ", kinds[..^1])} or {kinds[^1]}", CustomParser = Choices.ToLowerCase };
        kind.CompletionSources.Add(kinds);
        return kind;
    }

    private static Option<string> CreateReasonOption() => new("--reason") { Description = "Reason to record in the history" };
}
