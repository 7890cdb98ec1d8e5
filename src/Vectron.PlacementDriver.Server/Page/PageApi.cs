using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using Grpc.Core;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.Server.Rpc.Calls;
using Vectron.PlacementDriver.StateMachine.Shards;
using Vectron.PlacementDriver.StateMachine.State;
using Vectron.PlacementDriver.StateMachine.Workers;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// Handles the web page's API requests, except those that <see cref="PageFeed"/> serves. Uses this node's own state,
/// without asking the leader.
/// </summary>
internal sealed class PageApi(IReplicationHost replication, ForecastRunner forecasts, TimeProvider time)
{
    // The progress response is cached for this long, because finding the needed moves is slow in a large cluster.
    private static readonly TimeSpan MaxProgressAge = TimeSpan.FromSeconds(3);

    private PageProgress? cachedProgress;
    private long progressTimestamp;

    /// <summary>
    /// Explains a shard's state and placement. With <c>?worker=ID</c>, also explains why the shard is or is not on that
    /// worker.
    /// </summary>
    public Task ServeExplanationAsync(HttpContext context)
    {
        var state = PresentState.Of(replication);
        var shardParameter = context.GetRouteValue("id") as string;
        if (!TryParseId(shardParameter, out var id))
        {
            return WriteErrorAsync(
                context, StatusCodes.Status400BadRequest, $"shard id '{shardParameter}' must be a whole number");
        }

        if (!state.Shards.TryGetValue(id, out var shard))
        {
            return WriteErrorAsync(context, StatusCodes.Status404NotFound, $"shard {id} not found");
        }

        var workerParameter = context.Request.Query["worker"].ToString();
        if (workerParameter.Length == 0)
        {
            return ExplainAsync(context, state, shard, worker: null);
        }

        if (!TryParseId(workerParameter, out var workerId))
        {
            return WriteErrorAsync(
                context, StatusCodes.Status400BadRequest, $"worker id '{workerParameter}' must be a whole number");
        }

        if (state.FindWorker(workerId) is not { } worker)
        {
            return WriteErrorAsync(context, StatusCodes.Status404NotFound, $"worker {workerId} not found");
        }

        return ExplainAsync(context, state, shard, worker);
    }

    /// <summary>Reports the progress of the moves; the response is at most a few seconds old.</summary>
    public async Task ServeProgressAsync(HttpContext context)
    {
        var progress = await forecasts.RunAsync(context, GetProgress, context.RequestAborted);
        await WriteJsonAsync(context, progress, PageJson.Default.PageProgress);
    }

    /// <summary>Searches the history. <see cref="ActivitySearch"/> has the parameters.</summary>
    public async Task ServeActivityAsync(HttpContext context)
    {
        ActivitySearch search;
        try
        {
            search = ActivitySearch.Parse(context.Request.Query);
        }
        catch (RpcException refusal)
        {
            await WriteErrorAsync(context, StatusCodes.Status400BadRequest, refusal.Status.Detail);
            return;
        }

        var state = PresentState.Of(replication);
        var activity = await forecasts.ShareAsync(
            context, state, search, _ => search.Run(state), context.RequestAborted);
        await WriteJsonAsync(context, activity, PageJson.Default.PageActivity);
    }

    // Needs no lock, because forecasts run one at a time.
    private PageProgress GetProgress(CancellationToken cancellationToken)
    {
        if (cachedProgress is null || time.GetElapsedTime(progressTimestamp) >= MaxProgressAge)
        {
            cachedProgress = PageProgress.Of(PresentState.Of(replication), cancellationToken);
            progressTimestamp = time.GetTimestamp();
        }

        return cachedProgress;
    }

    private async Task ExplainAsync(HttpContext context, PlacementSnapshot state, Shard shard, Worker? worker)
    {
        // Requests with the same question about the same revision share one answer.
        var question = (ShardId: shard.Id, WorkerId: worker?.Id);
        var explanation = await forecasts.ShareAsync(
            context, state, question, token => PageExplanation.Of(state, shard, worker, token), context.RequestAborted);
        await WriteJsonAsync(context, explanation, PageJson.Default.PageExplanation);
    }

    private static bool TryParseId(string? text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id);

    private static Task WriteErrorAsync(HttpContext context, int statusCode, string reason)
    {
        context.Response.Headers.CacheControl = "no-store";
        context.Response.StatusCode = statusCode;
        return context.Response.WriteAsync(reason + "\n", context.RequestAborted);
    }

    private static Task WriteJsonAsync<T>(HttpContext context, T response, JsonTypeInfo<T> typeInfo)
    {
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsJsonAsync(response, typeInfo, cancellationToken: context.RequestAborted);
    }
}
