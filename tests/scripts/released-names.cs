// The tests use some names that the newest release does not have. This file supplies them as aliases or extension
// methods. The script tests/scripts/released.sh compiles this file with the source of that release.
// Empty this file after each new release.
using System.CommandLine;
using System.Reflection;
using Vectron.PlacementDriver.WorkerCheck;

namespace Vectron.PlacementDriver.Compatibility.Tests;

internal static class ReleasedNames
{
    // The release puts these fields into a command only when it runs.
    public static RootCommand Build(this CheckCommand command) => new()
    {
        Read<Argument>(command, "programArgument"),
        Read<Argument>(command, "changesArgument"),
        Read<Option>(command, "outputOption"),
    };

    private static T Read<T>(CheckCommand command, string field) =>
        (T)typeof(CheckCommand).GetField(field, BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(command)!;
}
