using System.Reflection;
using System.Security.Cryptography;
using Vectron.PlacementDriver.Protocol.V1;
using Vectron.PlacementDriver.Replication;
using Vectron.PlacementDriver.StateMachine.State;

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
        var attribute = typeof(ProgramVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>();
        var informationalVersion = attribute?.InformationalVersion ?? "0";
        var parts = informationalVersion.Split('+', count: 2);
        var release = parts[0];
        var hasRevision = parts.Length > 1;
        if (!hasRevision)
        {
            return $"{release}+{ComputeBuildHash()}";
        }

        var revision = parts[1];
        var shortRevision = revision[..Math.Min(RevisionDigits, revision.Length)];
        return $"{release}+{shortRevision}.{ComputeBuildHash()}";
    }

    private static string ComputeBuildHash()
    {
        // These types stand for their projects: Server, Replication, StateMachine and Protocol.
        Type[] types =
            [typeof(ProgramVersion), typeof(IReplicationHost), typeof(PlacementSnapshot), typeof(WorkerInfo)];

        // The compiler derives a module's id from everything that it compiles.
        var moduleIds = types.SelectMany(type => type.Module.ModuleVersionId.ToByteArray()).ToArray();
        var hash = SHA256.HashData(moduleIds);
        return Convert.ToHexStringLower(hash.AsSpan(0, BuildHashBytes));
    }
}
