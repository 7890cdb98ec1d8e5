using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>Tracks whether a watch still hears from a node. A serving node sends a message every second.</summary>
/// <param name="timeout">After a failure, the connection counts as lost once the last message is this old.</param>
/// <param name="time">The clock.</param>
/// <param name="writeNote">Tells the operator that the connection is lost or back.</param>
internal sealed class WatchConnection(TimeSpan timeout, TimeProvider time, Action<string> writeNote)
{
    private readonly Lock sync = new();
    private long lastUpdateTimestamp = time.GetTimestamp();

    // Null while the watch is connected. Before the first message, the watch counts as failed with an empty reason.
    private string? failure = "";
    private bool hasStarted;
    private bool hasGivenUp;
    private bool isLossReported;

    /// <summary>Why changes may be missing from the output; null while the watch is connected.</summary>
    public string? Problem
    {
        get
        {
            lock (sync)
            {
                if (failure is null)
                {
                    return null;
                }

                var cause = failure.Length > 0 ? $": {failure}" : "";
                return $"no node has answered for {time.GetElapsedTime(lastUpdateTimestamp).TotalSeconds:0} s{cause}";
            }
        }
    }

    /// <summary>Records a message from a node.</summary>
    public void RecordUpdate()
    {
        lock (sync)
        {
            // The watch is already being cancelled, so a late first message must not make that look like a success.
            if (hasGivenUp)
            {
                return;
            }

            if (isLossReported)
            {
                writeNote("a node answers again");
            }

            lastUpdateTimestamp = time.GetTimestamp();
            failure = null;
            hasStarted = true;
            isLossReported = false;
        }
    }

    /// <summary>Records that a node failed.</summary>
    public void RecordFailure(PlacementDriverException reason)
    {
        lock (sync)
        {
            failure = reason.Detail;
        }
    }

    /// <summary>
    /// Returns true if the timeout has passed and no node has ever answered. A watch that has received a message never
    /// gives up: this method then only tells the operator about the outage, once.
    /// </summary>
    public bool ShouldGiveUp()
    {
        lock (sync)
        {
            var isLost = failure is not null && time.GetElapsedTime(lastUpdateTimestamp) >= timeout;
            if (isLost && hasStarted && !isLossReported)
            {
                isLossReported = true;
                writeNote($"{Problem}; still trying");
            }

            hasGivenUp = isLost && !hasStarted;
            return hasGivenUp;
        }
    }
}
