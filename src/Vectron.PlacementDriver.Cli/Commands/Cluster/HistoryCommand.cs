using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary><c>history</c>: shows recent events and their reasons.</summary>
internal static class HistoryCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var worker = WorkerReference.CreateOption<string>("--worker", "Only entries about this worker");
        var shard = new Option<ulong>("--shard") { Description = "Only entries about this shard" };
        var collection = new Option<string>("--collection") { Description = "Only entries about this collection" };
        var subject = new Option<string>("--subject")
        {
            Description = "Only entries with this subject: outage, settings, worker, collection, move, scheduling "
                + "or cluster",
            CustomParser = Choices.ToLowerCase,
        };
        var after = new Option<long>("--after") { Description = "Only entries after this revision" };
        var since = TimeOption.Create(
            "--since", "Only entries from then on: an age such as 2h or 7d, or a time such as 2026-03-01T14:30Z");
        var until = TimeOption.Create("--until", "Only entries up to this time, written as for --since");
        var by = new Option<string>("--by") { Description = "Only entries whose caller contains this name or address" };
        var limit = new Option<int?>("--limit")
        {
            Description = "Show the newest N entries, up to 100000 (default: 100)",
        };
        return new Command("history", "Shows what happened to workers, collections and shards, and why")
        {
            worker, shard, collection, subject, by, since, until, after, limit,
        }.WithReport(async (session, cancellationToken) =>
        {
            var request = new GetHistoryRequest
            {
                WorkerId = session.Get(worker) ?? "",
                ShardId = session.Get(shard),
                Collection = session.Get(collection) ?? "",
                Subject = session.Get(subject) ?? "",
                AfterRevision = session.Get(after),
                SinceUnixMs = TimeOption.GetUnixMs(session, since),
                UntilUnixMs = TimeOption.GetUnixMs(session, until, isEnd: true),
                By = session.Get(by) ?? "",
                Limit = session.GetCountOrZero(limit),
            };
            if (request.UntilUnixMs > 0 && request.UntilUnixMs < request.SinceUnixMs)
            {
                throw new UsageException("--until is before --since, so no entry can match");
            }

            await VersionGuard.CheckClusterAsync(session, cancellationToken);
            var response = await session.Admin.GetHistoryAsync(request, null, cancellationToken);
            return HistoryReport.Of(request, response.Value);
        });
    }
}
