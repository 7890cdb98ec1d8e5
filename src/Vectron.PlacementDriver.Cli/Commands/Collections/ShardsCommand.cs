using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Client.Watching;
using Vectron.PlacementDriver.Protocol.Admin.V1;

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
        var sort = SizeOrder.CreateOption();
        return new Command("shards", "Lists the shards: key ranges, leaders, replicas, sizes, health")
        {
            collection, worker, problems, sort,
        }.WithReport(async (session, cancellationToken) =>
        {
            await VersionGuard.CheckClusterAsync(session, cancellationToken);
            Task<ClusterPicture> FetchAsync(string? name) => session.Client.GetPictureAsync(
                CreateRequest(name, session.Get(worker), session.Get(problems)), call: null, cancellationToken);

            var picture = await FetchAsync(session.Get(collection));
            var collectionFilter = GetCollectionFilter(picture, session.Get(collection));
            if (collectionFilter != session.Get(collection))
            {
                picture = await FetchAsync(collectionFilter);
            }

            if (session.Get(worker) is { } id && !picture.Workers.ContainsKey(id))
            {
                await RequireFormerWorkerAsync(session, id, cancellationToken);
            }

            var report = ShardsReport.Of(picture, collectionFilter, session.Get(worker), session.Get(problems));
            var rows = SizeOrder.Sort(report.Shards, session.Get(sort), row => row.Vectors, row => row.Bytes);
            return report with { Shards = rows };
        });
    }

    private static WatchRequest CreateRequest(string? collection, ulong? workerId, bool problemsOnly) => new()
    {
        Collection = collection ?? "",
        WorkerId = workerId ?? 0,
        ShardHealth = true,
        SkipSoundShards = problemsOnly,
        Sizes = true,
    };

    // An empty list for a mistyped id would suggest that the intended worker holds nothing.
    private static async Task RequireFormerWorkerAsync(Session session, ulong id, CancellationToken cancellationToken)
    {
        if (!await WorkerDetails.IsAbsentAsync(session.Admin, id, cancellationToken))
        {
            throw new NotFoundException($"worker '{id}' not found");
        }
    }

    // Returns null to list the shards of all collections.
    private static string? GetCollectionFilter(ClusterPicture picture, string? name)
    {
        if (name is null || picture.Collections.ContainsKey(name))
        {
            return name;
        }

        // No collection has this name, so the operator meant the verb in "shards list".
        if (name is "list" or "ls")
        {
            return null;
        }

        throw new NotFoundException($"collection '{name}' not found");
    }
}
