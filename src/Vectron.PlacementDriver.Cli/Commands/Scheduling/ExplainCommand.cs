using System.CommandLine;
using Vectron.PlacementDriver.Cli.Commands.Workers;
using Vectron.PlacementDriver.Cli.Reports;
using Vectron.PlacementDriver.Protocol.Admin.V1;

namespace Vectron.PlacementDriver.Cli.Commands.Scheduling;

/// <summary>
/// <c>explain SHARD</c>: explains why a shard's workers were chosen, why other workers were not, and what the shard is
/// waiting for.
/// </summary>
internal static class ExplainCommand
{
    /// <summary>Builds the command.</summary>
    public static Command Build()
    {
        var shard = new Argument<ulong>("shard") { Description = "The shard's id" };
        var worker = WorkerReference.CreateOption<string>("--worker", "Explain why the shard is not on this worker");
        var revision = new Option<long>("--revision")
        {
            Description = "Explain the state at this revision, if the node still has that revision",
        };
        return new Command("explain", "Explains why a shard is where it is, and what it is waiting for")
        {
            shard, worker, revision,
        }.WithReport(async (session, cancellationToken) =>
        {
            var request = new ExplainShardRequest
            {
                ShardId = session.GetRequired(shard),
                WorkerId = session.Get(worker) ?? "",
                Revision = session.Get(revision),
            };
            await VersionGuard.CheckClusterAsync(session, cancellationToken);
            var response = await session.Admin.ExplainShardAsync(request, null, cancellationToken);
            return SentencesReport.Of(response.Value);
        });
    }
}
