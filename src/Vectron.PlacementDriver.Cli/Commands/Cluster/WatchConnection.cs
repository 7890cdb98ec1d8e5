using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>Tracks whether a watch still hears from a node. A serving node sends a message every second.</summary>
/// <param name="timeout">After a failure, the connection counts as lost once the last message is this old.</param>
/// <param name="time">The clock.</param>
/// <param name="writeNote">Tells the operator that the connection is lost or back.</param>
internal sealed class WatchConnection(TimeSpan timeout, TimeProvider time, Action<string> writeNote)
{
    // Guards all fields, because the watch records messages and failures while a timer calls ShouldGiveUp.
    private readonly Lock sync = new();

    // When the last message arrived. Before the first message, when the watch began.
    private long lastUpdateTimestamp = time.GetTimestamp();

    // True from a message until the next failure.
    private bool isConnected;
    private bool hasEverConnected;
    private string lastFailureDetail = "";

    // Set by ShouldGiveUp if the first message does not arrive in time.
    private bool hasGivenUp;

    // Set when the operator is told about an outage, and cleared by the next message.
    private bool isLossReported;

    /// <summary>Why changes may be missing from the output; null while the watch is connected.</summary>
    public string? Problem
    {
        get
        {
            lock (sync)
            {
                if (isConnected)
                {
                    return null;
                }

                var cause = lastFailureDetail.Length > 0 ? $": {lastFailureDetail}" : "";
                return $"no node has answered for {time.GetElapsedTime(lastUpdateTimestamp).TotalSeconds:0} s{cause}";
            }
        }
    }

    /// <summary>Records a message from a node.</summary>
    public void RecordUpdate()
    {
        lock (sync)
        {
            // The watch is already being cancelled. A late first message must not hide the failure.
            if (hasGivenUp)
            {
                return;
            }

            if (isLossReported)
            {
                writeNote("a node answers again");
            }

            lastUpdateTimestamp = time.GetTimestamp();
            isConnected = true;
            hasEverConnected = true;
            isLossReported = false;
        }
    }

    /// <summary>Records that a node failed.</summary>
    public void RecordFailure(PlacementDriverException reason)
    {
        lock (sync)
        {
            isConnected = false;
            lastFailureDetail = reason.Detail;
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
            var isLost = !isConnected && time.GetElapsedTime(lastUpdateTimestamp) >= timeout;
            if (!hasEverConnected)
            {
                hasGivenUp = isLost;
                return hasGivenUp;
            }

            if (isLost && !isLossReported)
            {
                isLossReported = true;
                writeNote($"{Problem}; still trying");
            }

            return false;
        }
    }
}
