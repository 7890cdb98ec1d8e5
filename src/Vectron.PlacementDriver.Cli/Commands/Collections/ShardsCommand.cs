using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Reports;

namespace Vectron.PlacementDriver.Cli.Commands.Collections;

/// <summary><c>shards [COLLECTION]</c>: lists the shards and the workers that hold their replicas.</summary>
internal static class ShardsCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var collection = new Argument<string?>("collection")
        {
            Description = "Only the shards of this collection",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var worker = WorkerReference.CreateOption<ulong?>("--worker", "Only shards with a replica on this worker");
        var problems = new Option<bool>("--problems") { Description = "Only shards with a problem" };
        return new Command("shards", "Lists the shards: key ranges, leaders, replicas, health") { collection, worker, problems }.WithReport(
            async (session, cancellationToken) =>
            {
                var picture = await ClusterStateReader.FetchWithHealthAsync(session, cancellationToken);
                var name = session.Get(collection);
                if (name is not null && !picture.Collections.ContainsKey(name))
                {
                    // "shards list" lists all shards, unless a collection has that name.
                    name = name is "list" or "ls" ? null : throw new NotFoundException($"collection '{name}' not found");
                }

                return ShardsReport.Of(picture, name, session.Get(worker), session.Get(problems));
            });
    }
}
