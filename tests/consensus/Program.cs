using Drcm.Consensus.Tests.Support;

if (args is [AppendingMember.Verb, ..])
{
    return await AppendingMember.RunAsync(args[1..]);
}

return await TestProgram.RunAsync(args, Drcm.Consensus.Tests.SelfRegisteredExtensions.AddSelfRegisteredExtensions);
