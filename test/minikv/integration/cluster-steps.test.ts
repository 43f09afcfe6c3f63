/** Our code and the checks agree at each checkpoint of stages 5 and 6. */
import { testCheckpoints } from './checkpoints.ts'

testCheckpoints(5, 6)
