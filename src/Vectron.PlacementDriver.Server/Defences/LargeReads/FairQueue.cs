namespace Vectron.PlacementDriver.Server.Defences.LargeReads;

/// <summary>
/// A queue whose items come from a tree of flows, such as addresses and their connections. The flows of each level take
/// turns, however many items they have. It is not thread-safe.
/// </summary>
/// <remarks>
/// Every second turn goes to the newest flow that has not been served yet. A queue that is longer than its callers'
/// deadlines thus serves some of them in time, whereas the oldest would all be about to give up. The other turns go
/// round, so nobody starves.
/// </remarks>
internal sealed class FairQueue<T>
    where T : class
{
    private readonly Dictionary<object, Flow> flows = [];
    private readonly LinkedList<Flow> rotation = [];
    private readonly LinkedList<Flow> unserved = [];
    private bool isNewestNext;

    /// <summary>Whether no item waits.</summary>
    public bool IsEmpty => flows.Count == 0;

    /// <summary>Adds an item that is not in the queue yet.</summary>
    /// <param name="item">The item.</param>
    /// <param name="path">The item's flow at each level, from the top.</param>
    public void Enqueue(T item, params ReadOnlySpan<object> path)
    {
        // At the lowest level, each item is a flow of its own.
        var key = path.IsEmpty ? item : path[0];
        if (!flows.TryGetValue(key, out var flow))
        {
            flow = new Flow(key, path.IsEmpty ? null : new FairQueue<T>());
            flows.Add(key, flow);
            rotation.AddLast(flow.InRotation);
            unserved.AddLast(flow.AmongUnserved);
        }

        flow.Inner?.Enqueue(item, path[1..]);
    }

    /// <summary>Removes the next item. The queue must not be empty.</summary>
    public T Dequeue()
    {
        var flow = (isNewestNext ? unserved.Last : null)?.Value ?? rotation.First!.Value;
        isNewestNext = !isNewestNext;
        flow.AmongUnserved.List?.Remove(flow.AmongUnserved);
        rotation.Remove(flow.InRotation);

        var item = flow.Inner?.Dequeue() ?? (T)flow.Key;
        if (flow.Inner is { IsEmpty: false })
        {
            rotation.AddLast(flow.InRotation);
        }
        else
        {
            flows.Remove(flow.Key);
        }

        return item;
    }

    private sealed class Flow
    {
        public Flow(object key, FairQueue<T>? inner)
        {
            Key = key;
            Inner = inner;
            InRotation = new LinkedListNode<Flow>(this);
            AmongUnserved = new LinkedListNode<Flow>(this);
        }

        public object Key { get; }

        public FairQueue<T>? Inner { get; }

        public LinkedListNode<Flow> InRotation { get; }

        public LinkedListNode<Flow> AmongUnserved { get; }
    }
}
