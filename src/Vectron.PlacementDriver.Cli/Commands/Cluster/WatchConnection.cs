using Vectron.PlacementDriver.Client;

namespace Vectron.PlacementDriver.Cli.Commands.Cluster;

/// <summary>Tracks whether a watch still hears from a node. A serving node sends a message every second.</summary>
/// <param name="timeout">After a failure, the connection counts as lost once the last message is this old.</param>
/// <param name="time">The clock.</param>
/// <param name="writeNote">Tells the operator that the connection is lost or back.</param>
internal sealed class WatchConnection(TimeSpan timeout, TimeProvider time, Action<string> writeNote)
{
    // Guards all fields, because the watch records messages and failures while a timer calls ReportOutageOrGiveUp.
    private readonly Lock sync = new();

    // When the last message arrived. Before the first message, when the watch began.
    private long lastMessageTimestamp = time.GetTimestamp();

    private State state = State.AwaitingFirstMessage;
    private string lastFailureDetail = "";

    private enum State
    {
        AwaitingFirstMessage,

        // The first message did not arrive in time. This state is final.
        GivenUp,

        // A message has arrived, and no failure has followed it.
        Connected,

        // A failure has followed the last message. The operator has not been told yet.
        Interrupted,

        // The interruption has outlasted the timeout, and the operator was told.
        LossReported,
    }

    /// <summary>Why changes may be missing from the output; null while the watch is connected.</summary>
    public string? Problem
    {
        get
        {
            lock (sync)
            {
                if (state == State.Connected)
                {
                    return null;
                }

                var cause = lastFailureDetail.Length > 0 ? $": {lastFailureDetail}" : "";
                return $"no node has answered for {time.GetElapsedTime(lastMessageTimestamp).TotalSeconds:0} s{cause}";
            }
        }
    }

    /// <summary>Records a message from a node.</summary>
    public void RecordMessage()
    {
        lock (sync)
        {
            // The watch is already being cancelled. A late first message must not hide the failure.
            if (state == State.GivenUp)
            {
                return;
            }

            if (state == State.LossReported)
            {
                writeNote("a node answers again");
            }

            lastMessageTimestamp = time.GetTimestamp();
            state = State.Connected;
        }
    }

    /// <summary>Records that a node failed.</summary>
    public void RecordFailure(PlacementDriverException reason)
    {
        lock (sync)
        {
            lastFailureDetail = reason.Detail;
            if (state == State.Connected)
            {
                state = State.Interrupted;
            }
        }
    }

    /// <summary>
    /// Acts once the timeout has passed. If no node has ever answered, the watch gives up. If the watch was only
    /// interrupted, this method tells the operator once, and the watch goes on.
    /// </summary>
    /// <returns>Whether the watch has given up.</returns>
    public bool ReportOutageOrGiveUp()
    {
        lock (sync)
        {
            var hasTimedOut = time.GetElapsedTime(lastMessageTimestamp) >= timeout;
            if (hasTimedOut && state == State.AwaitingFirstMessage)
            {
                state = State.GivenUp;
            }
            else if (hasTimedOut && state == State.Interrupted)
            {
                state = State.LossReported;
                writeNote($"{Problem}; still trying");
            }

            return state == State.GivenUp;
        }
    }
}
