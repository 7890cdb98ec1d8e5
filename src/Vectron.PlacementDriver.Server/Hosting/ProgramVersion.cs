using System.Reflection;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Domain;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;

namespace Vectron.PlacementDriver.Server.Hosting;

/// <summary>The version of the program. Any change to the code changes the version.</summary>
internal static class ProgramVersion
{
    private const int RevisionDigits = 12;
    private const int BuildHashBytes = 4;

    /// <summary>
    /// For example <c>1.0.0+b4a2793847c7.1f2e3d4c</c>: the release, the source revision (if known at build time), and a
    /// hash of the compiled code. Even an uncommitted change to the code produces a different hash.
    /// </summary>
    public static string Text { get; } = BuildVersionText();

    private static string BuildVersionText()
    {
        var informationalVersion = typeof(ProgramVersion).Assembly
            .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "0";
        var parts = informationalVersion.Split('+', 2);
        var hasRevision = parts.Length > 1;
        var revision = hasRevision ? parts[1][..Math.Min(RevisionDigits, parts[1].Length)] + "." : "";

        // The compiler derives a module's id from everything that it compiles.
        var moduleIds = new[] { typeof(ProgramVersion), typeof(IReplicationHost), typeof(PlacementSnapshot), typeof(WorkerInfo) }
            .SelectMany(type => type.Module.ModuleVersionId.ToByteArray()).ToArray();
        return $"{parts[0]}+{revision}{Convert.ToHexStringLower(SHA256.HashData(moduleIds).AsSpan(0, BuildHashBytes))}";
    }
}
