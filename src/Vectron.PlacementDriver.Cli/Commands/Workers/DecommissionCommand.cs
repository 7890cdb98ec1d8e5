using System.CommandLine;
using System.Globalization;
using Google.Protobuf.Collections;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Health.Advice;
using Vectron.PlacementDriver.Protocol.Admin.V1;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>worker decommission ID...</c>: drains workers together, and retires their ids.</summary>
internal static class DecommissionCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var workers = new Argument<string[]>("worker")
        {
            Description = "The workers' ids, addresses or hosts",
            HelpName = WorkerReference.HelpName,
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command(
            "decommission", "Takes workers out for good: drains them together, and then retires their ids")
        {
            workers,
        };
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                DecommissionWorkers = new() { WorkerIds = { session.GetRequired(workers).Distinct() } },
            }),
            DescribeRisk = (session, token) => DescribeRiskAsync(session, session.GetRequired(workers), token),
            Execute = ExecuteAsync,
            DryRunsFirstForWarnings = true,
            IsLongRunning = true,
        }.AttachTo(command);
    }

    // A decommission discards the same copies as a drain of each worker.
    private static async Task<string?> DescribeRiskAsync(Session session, string[] ids, CancellationToken token)
    {
        var risks = new List<string?>();
        foreach (var id in ids.Distinct())
        {
            var drain = new DryRunRequest { DrainWorker = new DrainWorkerRequest { WorkerId = id } };
            risks.Add(await DiscardWarning.DescribeDrainOrMoveAsync(session, drain, token));
        }

        return risks.OfType<string>().Any() ? string.Join(". ", risks.OfType<string>()) : null;
    }

    private static async Task<ChangeCommand.Result> ExecuteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var ids = change.DecommissionWorkers.WorkerIds;
        var answer = await session.Admin.DecommissionWorkersAsync(change.DecommissionWorkers, null, cancellationToken);
        var workers = $"{(ids.Count == 1 ? "worker" : "workers")} {string.Join(", ", ids)}";
        var revocations = DescribeRevocations(answer.Value.RaftAddresses);
        var result = new ChangeCommand.Result(
            Message: $"decommissioning {workers}: each id is retired once its worker is empty. "
                + $"Stop no worker before this command exits with 0 under --wait{revocations}",
            ProgressLabel: $"replicas on {workers}",
            FinalMessage: $"decommissioned {workers}: stop each one now. "
                + $"{DeletedDiskAdvice.ScrubFirst}, and never start a worker on it again{revocations}")
        {
            Changed = answer.Changed,
            AddFields = report => report with
            {
                WorkerIds = [.. ids.Select(id => ulong.Parse(id, CultureInfo.InvariantCulture))],
            },
        };
        return new GoalWait(session, new Goal { Decommissioned = new() { WorkerIds = { ids } } })
        {
            ObstaclePrefix = $"do not stop {workers}, because the decommission is not complete: ",
            ShowsEstimate = true,
        }.AddTo(result);
    }

    private static string DescribeRevocations(RepeatedField<string> raftAddresses) => raftAddresses.Count == 0
        ? ""
        : "\nNothing is revoked. With TLS, run this once the workers have stopped:"
            + string.Concat(raftAddresses.Select(name => $"\n  {ShellCommand.Of("access revoke", name).Commands[0]}"));
}
