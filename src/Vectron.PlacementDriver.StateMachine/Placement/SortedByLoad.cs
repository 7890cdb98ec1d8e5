using System.Collections;

namespace Vectron.PlacementDriver.StateMachine.Placement;

/// <summary>Candidates, racks or zones, with the least loaded first.</summary>
/// <remarks>
/// A search reads the first items of many such lists for each replica. Unlike a <see cref="SortedSet{T}"/>, a list
/// allocates nothing for that.
/// </remarks>
/// <param name="comparer">The order. No two items may be equal in it.</param>
internal sealed class SortedByLoad<T>(IComparer<T> comparer) : IEnumerable<T>
{
    private readonly List<T> items = [];

    public int Count => items.Count;

    /// <summary>The least loaded item. The list must not be empty.</summary>
    public T Min => items[0];

    /// <summary>Adds many items, and sorts only once.</summary>
    public void AddRange(IEnumerable<T> added)
    {
        items.AddRange(added);
        items.Sort(comparer);
    }

    /// <summary>Adds an item that is not in the list.</summary>
    public void Add(T item) => items.Insert(~items.BinarySearch(item, comparer), item);

    /// <summary>Removes an item of the list. Its load must not have changed since it was added.</summary>
    public void Remove(T item) => items.RemoveAt(items.BinarySearch(item, comparer));

    public List<T>.Enumerator GetEnumerator() => items.GetEnumerator();

    IEnumerator<T> IEnumerable<T>.GetEnumerator() => GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
