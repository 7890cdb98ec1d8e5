using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Waits;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Workers;

/// <summary><c>pools</c>, <c>pools add NAME WORKER...</c> and <c>pools remove WORKER...</c>.</summary>
internal static class PoolsCommand
{
    /// <summary>The pool of all workers and collections that are in no other.</summary>
    public const string DefaultPool = "default";

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "Go on even if a collection is left with too few workers, or with a worse spread",
    };

    /// <summary>Builds the command.</summary>
    public static Command Build() =>
        new Command("pools", "Lists the pools of workers: what each holds, and what more fits")
        {
            BuildAdd(), BuildRemove(),
        }.WithReport(async (session, cancellationToken) =>
        {
            await VersionGuard.CheckClusterAsync(session, cancellationToken);
            return PoolsReport.Of((await session.Admin.ListPoolsAsync(call: null, cancellationToken)).Value);
        });

    /// <summary>The pool that a collection's rules name.</summary>
    public static string GetName(PlacementRules rules) => rules.Pool.Length == 0 ? DefaultPool : rules.Pool;

    private static Command BuildAdd()
    {
        var name = new Argument<string>("name") { Description = "Name of the pool, which may be new" };
        var command = new Command("add", "Puts workers in a pool, and moves other pools' replicas away from them")
        {
            name,
        };
        return AddChange(command, session => session.GetRequired(name));
    }

    private static Command BuildRemove() =>
        AddChange(new Command("remove", "Puts workers back in the default pool"), _ => DefaultPool);

    private static Command AddChange(Command command, Func<Session, string> getPool)
    {
        // The driver reads these itself, because a worker need not have registered.
        var workers = new Argument<string[]>("worker")
        {
            Description = "The workers' ids or raft addresses. An address works before the worker's first start",
            Arity = ArgumentArity.OneOrMore,
        };
        command.Add(workers);
        command.Add(Force);
        return new ChangeCommand
        {
            BuildRequests = ChangeCommand.SingleRequest(session => new DryRunRequest
            {
                SetWorkerPool = new()
                {
                    Pool = getPool(session),
                    Workers = { session.GetRequired(workers).Distinct(StringComparer.OrdinalIgnoreCase) },
                    Force = session.Get(Force),
                },
            }),
            Execute = ExecuteAsync,
            DryRunsFirstForWarnings = true,
            IsLongRunning = true,
        }.AttachTo(command);
    }

    private static async Task<ChangeCommand.Result> ExecuteAsync(
        Session session, DryRunRequest change, CancellationToken cancellationToken)
    {
        var request = change.SetWorkerPool;
        var answer = await session.Admin.SetWorkerPoolAsync(request, call: null, cancellationToken);
        var subject = request.Workers is [var only] ? $"{only} is" : $"{request.Workers.Count} workers are";
        var outcome = $"{subject}{(answer.Changed == false ? " already" : "")} in pool '{request.Pool}'";
        var result = new ChangeCommand.Result(
            Message: $"{outcome}; see 'vectron-pd pools'",
            ProgressLabel: "replicas of other pools' collections",
            FinalMessage: $"{outcome}, without a replica of another pool's collections")
        {
            Changed = answer.Changed,
        };
        var goal = new Goal { Members = new() { Pool = request.Pool, Workers = { request.Workers } } };
        return new GoalWait(session, goal)
        {
            ObstaclePrefix = "the pool is set, but replicas remain: ",
            ShowsEstimate = true,
        }.AddTo(result);
    }
}
