using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Vectron.PlacementDriver.Server.Tests.Memory;

/// <summary>
/// Measures what objects keep alive by following their fields. Unlike the collector's figures, the result is exact,
/// and does not depend on other tests.
/// </summary>
internal sealed class HeapWalker
{
    private const int ArrayHeaderBytes = 24;
    private const int StringHeaderBytes = 22;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> ReferenceFieldsByType = [];
    private static readonly ConcurrentDictionary<Type, long> BytesByType = [];

    private readonly HashSet<object> seen = new(ReferenceEqualityComparer.Instance);
    private readonly Stack<object> pending = [];

    /// <summary>Returns the bytes that only <paramref name="root"/> keeps alive.</summary>
    /// <param name="root">The object to measure.</param>
    /// <param name="shared">What is alive anyway, with everything that it refers to.</param>
    /// <param name="ignored">Objects that are neither counted nor followed.</param>
    public static long Measure(object root, object shared, params object[] ignored)
    {
        var walker = new HeapWalker();
        walker.seen.UnionWith(ignored);
        _ = walker.Walk(shared);
        return walker.Walk(root);
    }

    private long Walk(object root)
    {
        var bytes = 0L;
        Follow(root);
        while (pending.TryPop(out var next))
        {
            bytes += GetSize(next);
            FollowContent(next);
        }

        return bytes;
    }

    private void Follow(object? target)
    {
        if (target is not (null or MemberInfo) && seen.Add(target))
        {
            pending.Push(target);
        }
    }

    private void FollowContent(object value)
    {
        var type = value.GetType();
        if (value is Array array)
        {
            var elementType = type.GetElementType()!;
            foreach (var element in HasReferences(elementType) ? array : Array.Empty<object>())
            {
                FollowSlot(elementType, element);
            }
        }
        else if (type.IsValueType && type.GetCustomAttribute<InlineArrayAttribute>() is { } inline)
        {
            // Reflection shows only the first element.
            var read = typeof(HeapWalker).GetMethod(nameof(ReadSlots), BindingFlags.NonPublic | BindingFlags.Static)!;
            Array.ForEach((object?[])read.MakeGenericMethod(type).Invoke(null, [value, inline.Length])!, Follow);
        }
        else
        {
            foreach (var field in GetReferenceFields(type))
            {
                FollowSlot(field.FieldType, field.GetValue(value));
            }
        }
    }

    // A struct is part of the object that contains it.
    private void FollowSlot(Type slotType, object? value)
    {
        if (slotType.IsValueType && value is not null)
        {
            FollowContent(value);
        }
        else
        {
            Follow(value);
        }
    }

    private static object?[] ReadSlots<T>(T slots, int length) =>
        MemoryMarshal.CreateSpan(ref Unsafe.As<T, object?>(ref slots), length).ToArray();

    private static bool HasReferences(Type type) =>
        !type.IsPrimitive && !type.IsPointer && (!type.IsValueType || GetReferenceFields(type).Length > 0);

    private static FieldInfo[] GetReferenceFields(Type type) => ReferenceFieldsByType.GetOrAdd(type, static type =>
    {
        const BindingFlags OwnFields =
            BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        var inherited = type.BaseType is null ? [] : GetReferenceFields(type.BaseType);
        return [.. inherited, .. type.GetFields(OwnFields).Where(field => HasReferences(field.FieldType))];
    });

    private static long GetSize(object value) => value switch
    {
        string text => Align(StringHeaderBytes + (sizeof(char) * text.Length)),
        Array array => Align(
            ArrayHeaderBytes + (array.Length * RuntimeHelpers.SizeOf(array.GetType().GetElementType()!.TypeHandle))),
        Delegate => 8 * IntPtr.Size,
        _ => BytesByType.GetOrAdd(value.GetType(), MeasureInstance),
    };

    private static long Align(long bytes) => (bytes + 7) / 8 * 8;

    private static long MeasureInstance(Type type)
    {
        // The first call also allocates what the runtime caches about the type.
        _ = RuntimeHelpers.GetUninitializedObject(type);
        var before = GC.GetAllocatedBytesForCurrentThread();
        _ = RuntimeHelpers.GetUninitializedObject(type);
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
