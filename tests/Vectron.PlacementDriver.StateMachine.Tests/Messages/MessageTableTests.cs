using System.Collections.Immutable;
using Vectron.PlacementDriver.StateMachine.Legacy;
using Vectron.PlacementDriver.StateMachine.Messages;

namespace Vectron.PlacementDriver.StateMachine.Tests.Messages;

public sealed class MessageTableTests
{
    public static TheoryData<string> Codes => new(Enum.GetNames<MessageCode>());

    [Theory]
    [MemberData(nameof(Codes))]
    public void EveryCode_HasATemplateWithTheSameArgumentCountAsAtFeatureLevel1(string name)
    {
        var code = Enum.Parse<MessageCode>(name);

        EnglishMessages.Table.FindTemplate(code).Should().NotBeNullOrEmpty();
        if (Level1Messages.Table.FindTemplate(code) is not null)
        {
            EnglishMessages.Table.CountArguments(code).Should().Be(
                Level1Messages.Table.CountArguments(code), "rewording a message must not change its arguments");
        }
    }

    [Fact]
    public void Render_ArgumentsOfEachKind_FillTheNumberedPlaceholders()
    {
        // The arguments are a number, a list and a nested message. They are arbitrary, so the sentence makes no sense.
        ImmutableArray<ulong> workers = [1, 2];
        var message = MessageCode.GroupAdopted.With(7, workers, MessageCode.LacksCapability.With("gpu"));

        message.ToString().Should()
            .Be("shard 7 is on workers 1, 2, as its leader reported, instead of capability 'gpu'");
    }

    [Fact]
    public void Render_QuotedArgument_EscapesControlCharacters() =>
        MessageCode.CollectionNotFound.With("a\nb").ToString().Should().Be(@"collection 'a\u000ab' not found");

    [Fact]
    public void Render_PlainTextWithBraces_IsUnchanged() => CodedMessage.FromText("{0} {").ToString().Should().Be("{0} {");

    [Fact]
    public void Message_AtFeatureLevel1_UsesTheTextOfTheFirstRelease()
    {
        var level1Message = MessageCode.WorkerUndrained.With(4, 3).ToFeatureLevel(1);

        // The first release wrote "is draining no more" where the current text has "is no longer draining".
        level1Message.Code.Should().BeNull();
        level1Message.Text.Should().Be("worker 4 is draining no more: it keeps 3 replicas");
    }

    [Fact]
    public void Message_StoredAsLevel1Text_StillMatchesItsCode()
    {
        MessageCode.BackupBeingRestored.With().ToFeatureLevel(1).HasCode(MessageCode.BackupBeingRestored).Should().BeTrue();
        MessageCode.BackupBeingRestored.With().HasCode(MessageCode.BackupBeingRestored).Should().BeTrue();
        CodedMessage.FromText("another").HasCode(MessageCode.BackupBeingRestored).Should().BeFalse();
    }
}
