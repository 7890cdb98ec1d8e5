using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Threading.RateLimiting;

namespace Vectron.PlacementDriver.Testing.Faults;

/// <summary>
/// A name server for the nodes of a <see cref="TestNetwork"/>, which can be slow or silent, or limit its rate. It
/// listens at the test's end of each node's client link, so partitions do not affect it.
/// </summary>
public sealed class NameServer : IAsyncDisposable
{
    private const int Port = 53;
    private const int HeaderBytes = 12;
    private const int TypeA = 1;

    private readonly CancellationTokenSource stop = new();
    private readonly Dictionary<string, IPAddress> zone = new(StringComparer.OrdinalIgnoreCase);
    private readonly Task[] listeners;

    // Guards the fields below.
    private readonly Lock sync = new();
    private Behavior behavior = new();
    private int droppedCount;

    /// <summary>Starts the server. The network must exist.</summary>
    public NameServer()
    {
        var nodes = Enumerable.Range(1, FaultTestCluster.NodeCount).ToArray();
        foreach (var node in nodes)
        {
            zone[GetHostName(node)] = IPAddress.Parse(TestNetwork.GetPeerAddress(node));
        }

        listeners = [.. nodes.Select(node => ServeAsync(IPAddress.Parse(TestNetwork.GetTestAddress(node))))];
    }

    /// <summary>How many queries were dropped.</summary>
    public int DroppedCount => Volatile.Read(ref droppedCount);

    /// <summary>The name of a node's peer address.</summary>
    public static string GetHostName(int node) => $"pd{node}.test";

    /// <summary>
    /// Writes the files that make a node ask only this server. Returns them by the paths they replace.
    /// </summary>
    public static Dictionary<string, string> WriteSystemFiles(int node, string folder)
    {
        Dictionary<string, string> contents = new()
        {
            ["resolv.conf"] = $"nameserver {TestNetwork.GetTestAddress(node)}\n",
            ["nsswitch.conf"] = "hosts: files dns\n",
        };
        return contents.ToDictionary(file => $"/etc/{file.Key}", file => Write($"{node}-{file.Key}", file.Value));

        string Write(string name, string text)
        {
            var path = Path.Combine(folder, name);
            File.WriteAllText(path, text);
            return path;
        }
    }

    /// <summary>Holds back every answer.</summary>
    public void Delay(TimeSpan delay) => Replace(new Behavior(Delay: delay));

    /// <summary>Drops every query.</summary>
    public void Silence() => Replace(new Behavior(IsSilent: true));

    /// <summary>Drops the queries of all nodes that exceed a rate.</summary>
    public void Limit(int queriesPerSecond)
    {
        var options = new FixedWindowRateLimiterOptions
        {
            PermitLimit = queriesPerSecond,
            Window = TimeSpan.FromSeconds(1),
        };
        Replace(new Behavior(Limiter: new FixedWindowRateLimiter(options)));
    }

    /// <summary>Answers every query at once again.</summary>
    public void Heal() => Replace(new Behavior());

    public async ValueTask DisposeAsync()
    {
        await stop.CancelAsync();
        await Task.WhenAll(listeners);
        Heal();
        stop.Dispose();
    }

    private void Replace(Behavior next)
    {
        lock (sync)
        {
            behavior.Limiter?.Dispose();
            behavior = next;
        }
    }

    private async Task ServeAsync(IPAddress address)
    {
        using var socket = new UdpClient(new IPEndPoint(address, Port));
        List<Task> replies = [];
        try
        {
            while (true)
            {
                var query = await socket.ReceiveAsync(stop.Token);
                replies.RemoveAll(reply => reply.IsCompletedSuccessfully);
                if (Admit() is { } delay)
                {
                    replies.Add(ReplyAsync(socket, query, delay));
                }
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(replies);
        }
    }

    // Returns the delay of the answer, or null if the query is dropped.
    private TimeSpan? Admit()
    {
        lock (sync)
        {
            using var lease = behavior.Limiter?.AttemptAcquire();
            if (behavior.IsSilent || lease is { IsAcquired: false })
            {
                droppedCount++;
                return null;
            }

            return behavior.Delay;
        }
    }

    private async Task ReplyAsync(UdpClient socket, UdpReceiveResult query, TimeSpan delay)
    {
        await Task.Delay(delay, stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await socket.SendAsync(CreateReply(query.Buffer), query.RemoteEndPoint);
    }

    // See RFC 1035, section 4.1.
    private byte[] CreateReply(byte[] query)
    {
        List<string> labels = [];
        var end = HeaderBytes;
        for (; query[end] != 0; end += query[end] + 1)
        {
            labels.Add(Encoding.ASCII.GetString(query, end + 1, query[end]));
        }

        var isKnown = zone.TryGetValue(string.Join('.', labels), out var address);
        var hasRecord = isKnown && query[end + 2] == TypeA;

        // An authoritative answer, without an error or with "no such name", to one question.
        byte[] header = [query[0], query[1], 0x85, isKnown ? (byte)0x80 : (byte)0x83, 0, 1];
        byte[] counts = [0, hasRecord ? (byte)1 : (byte)0, 0, 0, 0, 0];
        var question = query[HeaderBytes..(end + 5)];

        // The question's name, the type A, the class IN, a lifetime of one second, and four bytes of data.
        byte[] record = hasRecord
            ? [0xc0, HeaderBytes, 0, TypeA, 0, 1, 0, 0, 0, 1, 0, 4, .. address!.GetAddressBytes()]
            : [];
        return [.. header, .. counts, .. question, .. record];
    }

    private sealed record Behavior(TimeSpan Delay = default, bool IsSilent = false, RateLimiter? Limiter = null);
}
