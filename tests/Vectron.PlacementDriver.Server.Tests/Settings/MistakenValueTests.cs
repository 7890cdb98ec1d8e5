using Microsoft.Extensions.Configuration;
using Vectron.PlacementDriver.Server.Hosting;
using Vectron.PlacementDriver.Server.Settings;
using Vectron.PlacementDriver.TextFormats;

namespace Vectron.PlacementDriver.Server.Tests.Settings;

/// <summary>Feeds every path and every time the same mistaken forms, so that a new setting is covered too.</summary>
public sealed class MistakenValueTests
{
    private const string Secret = "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIBAQQg";

    private static readonly string[] SecretForms =
    [
        $"-----BEGIN PRIVATE KEY-----\n{Secret}\n-----END PRIVATE KEY-----\n",
        $@"-----BEGIN PRIVATE KEY-----\n{Secret}\n-----END PRIVATE KEY-----",
        $"{Secret}\r\n{Secret}",
        $"{Secret}/a+b==",
        $"\"{Secret}\"",
        $"{Secret}-_",
    ];

    private static readonly string[] ShellForms =
    [
        "~/pd", "~", "$HOME/pd", "/srv/${NODE}", "/srv/$(NODE)", "%APPDATA%", "\"/srv/pd\"", "'/srv/pd'",
        "/srv/pd # on the SSD", "/srv/pd ", " /srv/pd", "-insecure",
    ];

    private static readonly string[] RemoteForms =
        ["s3://bucket/pd", "s3://bucket/pd/", "nas:/export/pd", "anna@nas:pd", "smb://anna:hunter2@nas/pd"];

    public static TheoryData<string, string> FilesWithSecrets => Combine(
        OfKind(SettingKind.File),
        [.. SecretForms, "Unmasked-Retail7-Dislodge-Gizmo-Clock", "GravelOrbitMuffinLanternTundra2027"]);

    public static TheoryData<string, string> FilesForAShell => Combine(OfKind(SettingKind.File), ShellForms);

    public static TheoryData<string, string> FilesThatAreFolders => Combine(OfKind(SettingKind.File), ["."]);

    public static TheoryData<string, string> FoldersForAShell => Combine(OfKind(SettingKind.Folder), ShellForms);

    public static TheoryData<string, string> RemoteFolders => Combine(OfKind(SettingKind.Folder), RemoteForms);

    public static TheoryData<string, string> OrdinaryFolders => Combine(
        OfKind(SettingKind.Folder), ["pd-data", "/srv/my data", "/srv/a#1", "/srv/pd~", "/srv/s3:/pd", "C:/pd", "/c$"]);

    public static TheoryData<string, string> BareTimes => Combine(OfKind(SettingKind.Time), ["3600"]);

    public static TheoryData<string, string> TimesInDays =>
        Combine([.. OfKind(SettingKind.Time), .. OfKind(SettingKind.Milliseconds)], ["0.0001d"]);

    [Fact]
    public void EverySetting_ThatLooksLikeAPathOrATime_DeclaresItsKind()
    {
        string[] pathWords = ["File", "Directory", "PEM"];
        var undeclared = OfKind(SettingKind.Other).Where(setting =>
            pathWords.Any(word => setting.Description.Contains(word, StringComparison.Ordinal))
            || (GoDuration.TryParse(setting.Default, out _) && !setting.Default.All(char.IsAsciiDigit)));

        undeclared.Should().BeEmpty();
    }

    [Theory]
    [MemberData(nameof(FilesWithSecrets))]
    public void Secret_InPlaceOfAFile_IsNotShown(string flag, string value)
    {
        var (_, errors) = Read(flag, value);

        string.Concat([.. ReadFileErrors(flag, value), .. errors.Warnings])
            .Should().NotContainAny(Secret, value);
        SettingErrors.Quote(Merge(flag, value)[NodeSettings.Find(flag)!]).Should().Be("(hidden)");
    }

    [Theory]
    [MemberData(nameof(FilesThatAreFolders))]
    public void Folder_InPlaceOfAFile_IsCalledAFolder(string flag, string value) =>
        ReadFileErrors(flag, value).Should().ContainSingle().Which.Should().Contain("is a folder, not a file");

    [Theory]
    [MemberData(nameof(FilesForAShell))]
    public void MissingFile_WrittenForAShell_IsExplainedButNotShown(string flag, string value) =>
        ReadFileErrors(flag, value).Should().ContainSingle()
            .Which.Should().ContainAll("= (hidden): ", "is taken as written");

    [Theory]
    [MemberData(nameof(FoldersForAShell))]
    public void Folder_WrittenForAShell_IsUsedAsWrittenAndDoubtedUnlessItEndsWithASlash(string flag, string value)
    {
        var (options, errors) = Read(flag, value);

        errors.HasErrors.Should().BeFalse();
        new[] { options.DataDirectory, options.BackupDirectory }.Should().Contain(value);
        var doubt = errors.Doubts.Should().ContainSingle().Subject;
        doubt.Problem.Should().StartWith($"-{flag} = ").And.EndWith(SettingErrors.Quote(Path.GetFullPath(value)));
        doubt.Advice.Should().Match("*move that folder*then correct*");
        Read(flag, value + "/").Errors.Doubts.Should().BeEmpty();
    }

    [Theory]
    [MemberData(nameof(RemoteFolders))]
    public void Folder_OnAnotherMachine_IsDoubtedUnlessItsPathIsAbsolute(string flag, string value)
    {
        var errors = Read(flag, value).Errors;

        errors.HasErrors.Should().BeFalse();
        errors.Warnings.Should().ContainSingle().Which.Should().Contain("the local folder").And.NotContain("hunter2");
        Read(flag, "/" + value).Errors.Doubts.Should().BeEmpty();
    }

    [Theory]
    [MemberData(nameof(OrdinaryFolders))]
    public void Folder_WithAnOrdinaryName_IsNotDoubted(string flag, string value) =>
        Read(flag, value).Errors.Doubts.Should().BeEmpty();

    [Theory]
    [MemberData(nameof(BareTimes))]
    public void Time_WithoutAUnit_IsDoubtedUnlessItSaysMs(string flag, string value)
    {
        var (options, errors) = Read(flag, value);
        var (meantOptions, meantErrors) = Read(flag, value + "ms");

        errors.HasErrors.Should().BeFalse();
        errors.Warnings.Should().ContainSingle().Which.Should().ContainAll($"-{flag}", "means 3.6 s", "3600ms");
        meantErrors.Doubts.Should().BeEmpty();
        options.Should().BeEquivalentTo(meantOptions);
    }

    [Theory]
    [MemberData(nameof(TimesInDays))]
    public void Time_InDays_MeansTheSameAsInSeconds(string flag, string value)
    {
        var (options, errors) = Read(flag, value);

        errors.ToString().Should().NotContain("must be a duration");
        options.Should().BeEquivalentTo(
            Read(flag, "8.64s").Options, comparison => comparison.Excluding(each => each.GivenFirstValues));
    }

    private static IEnumerable<Setting> OfKind(SettingKind kind) =>
        NodeSettings.All.Where(setting => setting.Kind == kind);

    private static TheoryData<string, string> Combine(IEnumerable<Setting> settings, string[] values)
    {
        var rows = new TheoryData<string, string>();
        foreach (var setting in settings)
        {
            Array.ForEach(values, value => rows.Add(setting.Flag, value));
        }

        return rows;
    }

    // A node ignores -token-file; only readmit reads it.
    private static string[] ReadFileErrors(string flag, string value)
    {
        var errors = new SettingErrors();
        if (flag == NodeSettings.TokenFile.Flag)
        {
            _ = CommandTarget.Read(CommandLine.Parse([]), errors, CreateVariables(flag, value).GetValueOrDefault);
        }
        else
        {
            errors = Read(flag, value).Errors;
        }

        return errors.ToString().Split("\n  ")[1..];
    }

    private static (PlacementDriverOptions Options, SettingErrors Errors) Read(string flag, string value)
    {
        var errors = new SettingErrors();
        return (OptionsReader.Read(Merge(flag, value), errors), errors);
    }

    private static SettingValues Merge(string flag, string value)
    {
        var section = new ConfigurationBuilder().Build().GetSection(NodeSettings.Section);
        var variables = CreateVariables(flag, value);
        return SettingValues.Merge(CommandLine.Parse([]).Values, variables.GetValueOrDefault, section);
    }

    // The other variables are those that some setting needs beside it.
    private static Dictionary<string, string> CreateVariables(string flag, string value) => new(StringComparer.Ordinal)
    {
        [NodeSettings.TlsCert.Variable] = "node.pem",
        [NodeSettings.TlsKey.Variable] = "node.key",
        [NodeSettings.TlsCa.Variable] = "ca.pem",
        [NodeSettings.BackupDir.Variable] = "backups",
        [NodeSettings.Find(flag)!.Variable] = value,
    };
}
