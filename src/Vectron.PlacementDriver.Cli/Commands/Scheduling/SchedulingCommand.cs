using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>scheduling</c>: pauses and resumes automatic moves. <c>freeze</c>: stops all changes.</summary>
internal static class SchedulingCommand
{
    /// <summary>Builds the <c>scheduling</c> command and its subcommands.</summary>
    public static Command Build() => new Command("scheduling", "Shows, pauses or resumes automatic scheduling")
    {
        BuildPause(), BuildResume(),
    }.WithReport(async (session, cancellationToken) =>
        SchedulingReport.Of(await session.FetchSchedulingAsync(cancellationToken)));

    /// <summary>Builds the <c>freeze</c> command and its subcommands.</summary>
    public static Command BuildFreeze() =>
        new("freeze", "Controls the freeze that protects workers from an outdated state")
        {
            BuildFreezeDeclare(), BuildFreezeLeave(),
        };

    private static Command BuildPause()
    {
        var kind = CreateKindArgument();
        var reason = CreateReasonOption();
        var command = new Command("pause", "Pauses one kind of move; moves already in progress continue")
        {
            kind, reason,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                PauseScheduling = new PauseSchedulingRequest
                {
                    Kind = session.GetRequired(kind),
                    Reason = session.Get(reason) ?? "",
                },
            }),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.PauseSchedulingAsync(change.PauseScheduling, null, cancellationToken);
                return new ChangeCommand.Result($"{change.PauseScheduling.Kind} is paused");
            },
        }.AttachTo(command);
    }

    private static Command BuildResume()
    {
        var kind = CreateKindArgument(extraKinds: "all");
        var command = new Command("resume", "Resumes one kind of move, or all kinds") { kind };
        return new ChangeCommand
        {
            BuildRequests = async (session, cancellationToken) =>
            {
                var requestedKind = session.GetRequired(kind);
                if (requestedKind != "all")
                {
                    return [CreateResumeRequest(requestedKind)];
                }

                var scheduling = await session.FetchSchedulingAsync(cancellationToken);
                return [.. scheduling.Pauses.Select(pause => CreateResumeRequest(pause.Kind))];
            },
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.ResumeSchedulingAsync(change.ResumeScheduling, null, cancellationToken);
                return new ChangeCommand.Result($"{change.ResumeScheduling.Kind} is resumed");
            },
            NoChangeMessage = "nothing was paused",
        }.AttachTo(command);
    }

    private static DryRunRequest CreateResumeRequest(string kind) =>
        new() { ResumeScheduling = new ResumeSchedulingRequest { Kind = kind } };

    private static Command BuildFreezeDeclare()
    {
        var reason = CreateReasonOption();
        var command = new Command(
            "declare",
            "Declares that this driver was restored from a backup: workers get empty assignment "
            + "lists until the freeze ends")
        {
            reason,
        };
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
        }.AttachTo(command);
    }

    private static Command BuildFreezeLeave()
    {
        var force = new Option<bool>("--force")
        {
            Description =
                "End the freeze even if safety checks fail; data held only by lost or unknown members may be deleted",
        };
        var command = new Command(
            "leave", "Ends a freeze; new ids and epochs start above the highest values that workers have reported")
        {
            force,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                LeaveFreeze = new LeaveFreezeRequest { Force = session.Get(force) },
            }),
            DescribeIrreversibleEffects = (session, cancellationToken) =>
                DescribeConsequencesAsync(session, session.Get(force), cancellationToken),
            GetDryRunNotes = async (session, cancellationToken) =>
            {
                var consequences = await DescribeConsequencesAsync(session, session.Get(force), cancellationToken);
                return consequences is null ? [] : [consequences];
            },
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.LeaveFreezeAsync(change.LeaveFreeze, null, cancellationToken);
                return new ChangeCommand.Result("the cluster is no longer frozen");
            },
        }.AttachTo(command);
    }

    // Returns null if the driver will refuse the request anyway, so that the operator is not asked to confirm.
    private static async Task<string?> DescribeConsequencesAsync(
        Session session, bool isForced, CancellationToken cancellationToken)
    {
        var freeze = (await session.FetchSchedulingAsync(cancellationToken)).Freeze;
        if (freeze is null)
        {
            return null;
        }

        var mayLeave = freeze.Obstacles.Count == 0 || isForced;
        return mayLeave ? FormatConsequences(freeze) : null;
    }

    private static string FormatConsequences(ClusterFreeze freeze)
    {
        var text = "Workers will follow their assignment lists again, and delete the shards that are not listed.";
        var divergingCount = freeze.DivergingShardIds.Count;
        if (divergingCount > 0)
        {
            text += $" Number of shards that will adopt the member list reported by their leader: {divergingCount}.";
        }

        if (freeze.Obstacles.Count > 0)
        {
            var obstacles = string.Join("; ", freeze.Obstacles);
            text += $" Data held only by lost or unknown members may be deleted: {obstacles}.";
        }

        return text;
    }

    // This list is used only for help and shell completion. The driver decides which kinds exist.
    private static Argument<string> CreateKindArgument(params string[] extraKinds)
    {
        string[] kinds = ["repair", "drain", "rebalance", "leader-balance", "split", "merge", .. extraKinds];
        var kind = new Argument<string>("kind")
        {
            Description = Choices.Describe(kinds),
            CustomParser = Choices.ToLowerCase,
        };
        kind.CompletionSources.Add(kinds);
        return kind;
    }

    private static Option<string> CreateReasonOption() => new("--reason")
    {
        Description = "Reason to record in the history",
    };
}
