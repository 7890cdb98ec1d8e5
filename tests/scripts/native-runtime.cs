// Checks that a native program survives garbage collections during lookups in a sorted dictionary with string keys. Without the
// compiler option in Directory.Build.props, .NET 10.0.12 crashes within a second. To learn whether a newer runtime needs it, remove it and run:
//   dotnet publish tests/scripts/native-runtime.cs -o artifacts/native-runtime
//   artifacts/native-runtime/native-runtime
#:property RestorePackagesWithLockFile=false
#:property RestoreLockedMode=false
#:property OptimizationPreference=Speed

using System.Collections.Immutable;

string[] keys = [.. Enumerable.Range(0, 5_000).Select(number => $"{number}")];
var dictionary = keys.ToImmutableSortedDictionary(key => key, key => key, StringComparer.Ordinal);
using var stop = new CancellationTokenSource(TimeSpan.FromSeconds(3));
var lookups = Task.Run(() =>
{
    while (!stop.IsCancellationRequested)
    {
        if (keys.FirstOrDefault(key => dictionary[key] != key) is { } wrongKey)
        {
            throw new InvalidOperationException($"the lookup of {wrongKey} returned another value");
        }
    }
});
while (!lookups.IsCompleted)
{
    GC.Collect(0);
    Thread.SpinWait(200);
}

await lookups;
Console.WriteLine($"the lookups survived {GC.CollectionCount(0)} collections");
