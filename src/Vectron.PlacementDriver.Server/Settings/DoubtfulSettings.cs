using System.Globalization;

namespace Vectron.PlacementDriver.Server.Settings;

/// <summary>
/// Finds settings that are valid, but probably not meant. None is refused or reinterpreted, because an upgrade must not
/// stop a node. Each piece of advice also says how to keep the value without the warning.
/// </summary>
internal sealed class DoubtfulSettings(SettingValues values, SettingErrors errors)
{
    /// <summary>Adds each doubtful setting to <see cref="SettingErrors.Doubts"/>.</summary>
    public void Find(PlacementDriverOptions options)
    {
        foreach (var value in NodeSettings.All.Select(setting => values[setting]).Where(errors.HasAccepted))
        {
            if (value.Setting.Kind == SettingKind.Time)
            {
                CheckUnit(value);
            }
            else if (value.Setting.Kind == SettingKind.Folder)
            {
                CheckFolder(value);
            }
        }

        CheckClientAddress(options);
        CheckBackupSchedule(options);
        if (options.Tls is null)
        {
            ReportIfChanged(NodeSettings.WorkerRateLimit, "TLS is off", "turn TLS on");
            ReportIfChanged(NodeSettings.GatewayRateLimit, "TLS is off", "turn TLS on");
        }

        if (options is { OtlpEndpoint: null, TracePercent: > 0 })
        {
            ReportIfChanged(NodeSettings.TracePercent, "-otlp-endpoint is not set", "set -otlp-endpoint");
        }
    }

    private void CheckUnit(RawSettingValue value)
    {
        var isBareNumber = int.TryParse(value.Text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var ms);
        if (!isBareNumber || ms == 0)
        {
            return;
        }

        errors.AddDoubt(
            string.Create(CultureInfo.InvariantCulture, $"{Describe(value)} has no unit, so it means {ms / 1000.0} s"),
            $"add a unit, such as s or m, or write {ms}ms if this is meant, and restart the node");
    }

    // A node may have used the folder for months, so its files must move before the setting changes.
    private void CheckFolder(RawSettingValue value)
    {
        var path = value.Text;
        if (PathMistakes.IsRemote(path))
        {
            errors.AddDoubt(
                $"{Describe(value)} is not reached over the network: the node uses the local folder {Locate(path)}",
                "mount the storage, stop the node, move that folder's files there, and only then give the mounted "
                + "path. If the local folder is meant, give its absolute path");
            return;
        }

        // The word "none" turns -http-addr off, so operators try it here too.
        if (path is "none" or "off" or "false" or "null")
        {
            errors.AddDoubt(
                $"{Describe(value)} turns nothing off: the node uses the folder {Locate(path)}",
                "to take no backups, give -backup-dir an empty value. If the name is meant, end it with /");
            return;
        }

        if (!Path.EndsInDirectorySeparator(path) && PathMistakes.FindShellSyntax(path) is { } syntax)
        {
            errors.AddDoubt(
                $"{Describe(value)} {syntax}, but is taken as written: the node uses the folder {Locate(path)}",
                "stop the node, move that folder to the intended place unless your data is already there, and only "
                + "then correct the setting. If the name is meant, end it with /");
        }
    }

    private void CheckClientAddress(PlacementDriverOptions options)
    {
        if (values[NodeSettings.GrpcAddr].IsExplicit || options.GrpcAdvertised is { IsLoopback: true } or { Port: 0 })
        {
            return;
        }

        errors.AddDoubt(
            $"-grpc-addr is not set, so the node accepts clients only at {options.GrpcListen}, "
            + $"although it advertises {options.GrpcAdvertised}",
            $"set -grpc-addr 0.0.0.0:{options.GrpcListen.Port}, or -grpc-addr {options.GrpcListen} if a proxy on its "
            + "machine forwards the calls, and restart the node");
    }

    private void CheckBackupSchedule(PlacementDriverOptions options)
    {
        var hasSchedule = values[NodeSettings.BackupInterval].IsExplicit || values[NodeSettings.BackupKeep].IsExplicit;
        if (options.BackupDirectory is null && hasSchedule)
        {
            errors.AddDoubt(
                "no backups are taken, because -backup-dir is not set",
                "set -backup-dir, or remove -backup-interval and -backup-keep, and restart the node");
        }
    }

    // A file that spells out the defaults expects nothing of them.
    private void ReportIfChanged(Setting setting, string reason, string cure)
    {
        var value = values[setting];
        if (errors.HasAccepted(value) && value.Text.Trim() != setting.Default)
        {
            errors.AddDoubt(
                $"{Describe(value)} has no effect, because {reason}",
                $"{cure}, or remove the setting, and restart the node");
        }
    }

    private static string Describe(RawSettingValue value)
    {
        var source = value.Source == SettingSource.CommandLine ? "" : $" (from {value.Name})";
        return $"-{value.Setting.Flag} = {SettingErrors.Quote(value)}{source}";
    }

    private static string Locate(string path) => SettingErrors.Quote(Path.GetFullPath(path));
}
