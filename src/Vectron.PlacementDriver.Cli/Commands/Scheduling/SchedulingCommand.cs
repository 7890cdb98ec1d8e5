using System.Collections.Immutable;
using System.CommandLine;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary><c>scheduling</c>: pauses and resumes automatic moves.</summary>
internal static class SchedulingCommand
{
    private const string AllKinds = "all";
    private const string CopyRepairKind = "copy-repair";

    /// <summary>The kinds of scheduling that can be paused.</summary>
    public static IReadOnlyList<string> Kinds { get; } =
        ["repair", "drain", "rebalance", "leader-balance", "split", "merge", CopyRepairKind];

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
        var command = new Command("pause", "Pauses one kind of move, or all kinds; moves already in progress continue")
        {
            kind, reason,
        };
        return new ChangeCommand
        {
            BuildRequests = (session, _) => Task.FromResult<ImmutableArray<DryRunRequest>>(
            [
                .. Expand(session.GetRequired(kind)).Select(each => new DryRunRequest
                {
                    PauseScheduling = new PauseSchedulingRequest { Kind = each, Reason = session.Get(reason) ?? "" },
                }),
            ]),
            DescribeReplacedValue = (session, token) =>
                DescribeReplacedReasonsAsync(session, session.GetRequired(kind), session.Get(reason) ?? "", token),
            Execute = async (session, change, cancellationToken) =>
            {
                var answer = await session.Admin.PauseSchedulingAsync(change.PauseScheduling, null, cancellationToken);
                var message = $"{change.PauseScheduling.Kind} is paused";
                return new ChangeCommand.Result(message) { Changed = answer.Changed };
            },
        }.AttachTo(command);
    }

    // The pause of repairs covers those of copies.
    private static string[] Expand(string kind) => kind == AllKinds ? [.. Kinds.Except([CopyRepairKind])] : [kind];

    private static async Task<string?> DescribeReplacedReasonsAsync(
        Session session, string kind, string reason, CancellationToken cancellationToken)
    {
        var scheduling = await session.FetchSchedulingAsync(cancellationToken);
        var oldReasons = scheduling.Pauses
            .Where(pause => Expand(kind).Contains(pause.Kind) && pause.Reason != reason)
            .Select(pause => Quote(pause.Reason))
            .Distinct()
            .ToArray();
        return oldReasons.Length == 0 ? null : $"reason: {string.Join(", ", oldReasons)} -> {Quote(reason)}";

        static string Quote(string text) => text.Length == 0 ? "none" : $"'{text}'";
    }

    private static Command BuildResume()
    {
        var kind = CreateKindArgument();
        var command = new Command("resume", "Resumes one kind of move, or all kinds") { kind };
        return new ChangeCommand
        {
            BuildRequests = async (session, cancellationToken) =>
            {
                var requestedKind = session.GetRequired(kind);
                if (requestedKind != AllKinds)
                {
                    return [CreateResumeRequest(requestedKind)];
                }

                var scheduling = await session.FetchSchedulingAsync(cancellationToken);
                return [.. scheduling.Pauses.Select(pause => CreateResumeRequest(pause.Kind))];
            },
            Execute = async (session, change, cancellationToken) =>
            {
                var request = change.ResumeScheduling;
                var answer = await session.Admin.ResumeSchedulingAsync(request, null, cancellationToken);
                return new ChangeCommand.Result($"{request.Kind} is resumed") { Changed = answer.Changed };
            },
            NoChangeMessage = "nothing was paused",
        }.AttachTo(command);
    }

    private static DryRunRequest CreateResumeRequest(string kind) =>
        new() { ResumeScheduling = new ResumeSchedulingRequest { Kind = kind } };

    // The list is only for help and shell completion. The driver decides which kinds exist.
    private static Argument<string> CreateKindArgument()
    {
        string[] kinds = [.. Kinds, AllKinds];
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
