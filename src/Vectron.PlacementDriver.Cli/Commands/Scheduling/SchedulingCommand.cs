using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>scheduling</c>: pauses and resumes automatic moves.</summary>
internal static class SchedulingCommand
{
    /// <summary>The kinds of scheduling that can be paused.</summary>
    public static IReadOnlyList<string> Kinds { get; } =
        ["repair", "drain", "rebalance", "leader-balance", "split", "merge"];

    /// <summary>Builds the command and its subcommands.</summary>
    public static Command Build() => new Command("scheduling", "Shows, pauses or resumes automatic scheduling")
    {
        BuildPause(), BuildResume(),
    }.WithReport(async (session, cancellationToken) =>
        SchedulingReport.Of(await session.FetchSchedulingAsync(cancellationToken)));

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
            DescribeReplacedValue = (session, token) =>
                DescribeReplacedReasonAsync(session, session.GetRequired(kind), session.Get(reason) ?? "", token),
            Execute = async (session, change, cancellationToken) =>
            {
                await session.Admin.PauseSchedulingAsync(change.PauseScheduling, null, cancellationToken);
                return new ChangeCommand.Result($"{change.PauseScheduling.Kind} is paused");
            },
        }.AttachTo(command);
    }

    private static async Task<string?> DescribeReplacedReasonAsync(
        Session session, string kind, string reason, CancellationToken cancellationToken)
    {
        var scheduling = await session.FetchSchedulingAsync(cancellationToken);
        var pause = scheduling.Pauses.FirstOrDefault(pause => pause.Kind == kind);
        return pause is null || pause.Reason == reason ? null : $"reason: {Quote(pause.Reason)} -> {Quote(reason)}";

        static string Quote(string text) => text.Length == 0 ? "none" : $"'{text}'";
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

    // This list is used only for help and shell completion. The driver decides which kinds exist.
    private static Argument<string> CreateKindArgument(params string[] extraKinds)
    {
        string[] kinds = [.. Kinds, .. extraKinds];
        var kind = new Argument<string>("kind")
        {
            Description = Choices.Describe(kinds),
            CustomParser = Choices.ToLowerCase,
        };
        kind.CompletionSources.Add(kinds);
        return kind;
    }

    /// <summary>Creates the <c>--reason</c> option.</summary>
    public static Option<string> CreateReasonOption() => new("--reason")
    {
        Description = "Reason to record in the history",
    };
}
