using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Page;

/// <summary>
/// Answers the page's API requests, except for the feed. Uses this node's own state, without asking the leader.
/// </summary>
internal sealed class PageAnswers(IReplicationHost replication, TimeProvider time)
{
    // Browsers share an answer for this long: in a large cluster, finding the needed moves is slow.
    private static readonly TimeSpan MaxProgressAge = TimeSpan.FromSeconds(3);

    private readonly Lock sync = new();
    private PageProgress? progress;
    private long progressAt;

    /// <summary>
    /// Explains a shard. With <c>?worker=ID</c>, also explains why the shard is or is not on that worker.
    /// </summary>
    public Task ExplainAsync(HttpContext context)
    {
        var state = replication.Current;
        if (!TryParseId(context.GetRouteValue("id") as string, out var id))
        {
            return RefuseAsync(context, StatusCodes.Status400BadRequest, $"shard id '{context.GetRouteValue("id")}' must be a whole number");
        }

        if (!state.Shards.TryGetValue(id, out var shard))
        {
            return RefuseAsync(context, StatusCodes.Status404NotFound, $"shard {id} not found");
        }

        var workerParameter = context.Request.Query["worker"].ToString();
        if (workerParameter.Length == 0)
        {
            return AnswerAsync(context, PageExplanation.Of(state, shard, null), PageJson.Default.PageExplanation);
        }

        return !TryParseId(workerParameter, out var workerId)
            ? RefuseAsync(context, StatusCodes.Status400BadRequest, $"worker id '{workerParameter}' must be a whole number")
            : state.FindWorker(workerId) is not { } worker
                ? RefuseAsync(context, StatusCodes.Status404NotFound, $"worker {workerId} not found")
                : AnswerAsync(context, PageExplanation.Of(state, shard, worker), PageJson.Default.PageExplanation);
    }

    /// <summary>Reports the progress of the moves; the answer is at most a few seconds old.</summary>
    public Task ProgressAsync(HttpContext context) =>
        AnswerAsync(context, ProgressOf(replication.Current), PageJson.Default.PageProgress);

    private PageProgress ProgressOf(PlacementSnapshot state)
    {
        lock (sync)
        {
            if (progress is null || (progress.Revision != state.Revision && time.GetElapsedTime(progressAt) >= MaxProgressAge))
            {
                progress = PageProgress.Of(state);
                progressAt = time.GetTimestamp();
            }

            return progress;
        }
    }

    private static bool TryParseId(string? text, out ulong id) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out id);

    private static Task RefuseAsync(HttpContext context, int status, string reason)
    {
        context.Response.Headers.CacheControl = "no-store";
        context.Response.StatusCode = status;
        return context.Response.WriteAsync(reason + "\n", context.RequestAborted);
    }

    private static Task AnswerAsync<T>(HttpContext context, T answer, JsonTypeInfo<T> type)
    {
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsJsonAsync(answer, type, cancellationToken: context.RequestAborted);
    }
}
