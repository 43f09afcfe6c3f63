import { playSimulated } from '../rpc-fixture.ts'
import { rpcContractSuite } from '../rpc-suite.ts'

rpcContractSuite(playSimulated)
